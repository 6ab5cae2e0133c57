"""A Django project in one file, whose router sends reads to a replica. Use it like manage.py."""

import os
import subprocess
from urllib.parse import urlsplit

import django
from django.conf import settings
from django.contrib.auth import get_user_model
from django.core.management import execute_from_command_line
from django.test import TransactionTestCase
from django.test.runner import DiscoverRunner


def wait_for_replicas() -> None:
    subprocess.run(["splitbrain-live", "wait"], check=True)


class Runner(DiscoverRunner):
    def setup_databases(self, **options: object) -> object:
        databases = super().setup_databases(**options)
        wait_for_replicas()
        return databases


class Router:
    def db_for_read(self, _model: type, **_hints: object) -> str:
        return "replica"

    def db_for_write(self, _model: type, **_hints: object) -> str:
        return "default"

    def allow_relation(self, *_objects: object, **_hints: object) -> bool:
        return True


class SignUp(TransactionTestCase):
    databases = "__all__"

    def setUp(self) -> None:
        wait_for_replicas()

    def test_correct_listing_on_the_replica(self) -> None:
        users = get_user_model().objects
        users.create(username="ada")
        wait_for_replicas()
        self.assertEqual(users.count(), 1)

    def test_correct_profile_page_on_the_primary(self) -> None:
        users = get_user_model().objects
        self.assertEqual(users.count(), 0)
        users.create(username="ada")
        self.assertTrue(users.using("default").filter(username="ada").exists())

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
        TEST_RUNNER="blog.Runner",
        INSTALLED_APPS=["django.contrib.auth", "django.contrib.contenttypes"],
    )
    django.setup()
    execute_from_command_line()
