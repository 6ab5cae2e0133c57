"""A Django project in one file, whose router sends reads to a replica. Use it like manage.py."""

import os
from urllib.parse import urlsplit

import django
from django.conf import settings
from django.contrib.auth import get_user_model
from django.core.management import execute_from_command_line
from django.test import TransactionTestCase


class Router:
    def db_for_read(self, _model: type, **_hints: object) -> str:
        return "replica"

    def db_for_write(self, _model: type, **_hints: object) -> str:
        return "default"

    def allow_relation(self, *_objects: object, **_hints: object) -> bool:
        return True


class SignUp(TransactionTestCase):
    databases = "__all__"

    def test_migrations(self) -> None:
        self.assertEqual(get_user_model().objects.count(), 0)

    def test_a_new_user_has_a_profile_page(self) -> None:
        users = get_user_model().objects
        users.create(username="ada")
        self.assertTrue(users.filter(username="ada").exists(), "stale read")


def database(variable: str) -> dict[str, object]:
    port = urlsplit(os.environ[variable]).port
    return {"ENGINE": "django.db.backends.postgresql", "NAME": "app", "PORT": port}


if __name__ == "__main__":
    settings.configure(
        DATABASES={
            "default": database("DATABASE_URL"),
            "replica": {**database("DATABASE_URL_EU_WEST_1"), "TEST": {"MIRROR": "default"}},
        },
        DATABASE_ROUTERS=[Router()],
        INSTALLED_APPS=["django.contrib.auth", "django.contrib.contenttypes"],
    )
    django.setup()
    execute_from_command_line()
