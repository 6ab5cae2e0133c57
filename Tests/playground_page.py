"""The server and the page of `splitbrain play`, as the playground's tests drive them."""

import contextlib
import subprocess
from collections.abc import Callable, Iterator
from pathlib import Path

from selenium.webdriver.common.by import By
from selenium.webdriver.remote.webdriver import WebDriver
from selenium.webdriver.remote.webelement import WebElement
from selenium.webdriver.support.select import Select
from selenium.webdriver.support.ui import WebDriverWait

Expect = Callable[[bool, str], None]
FIXTURES = Path(__file__).parent / "Fixtures/playground"
# The seconds for which a test waits for a result.
PATIENCE = 600


@contextlib.contextmanager
def served(tool: str, folder: Path, *words: str) -> Iterator[str]:
    """Starts the playground on a free port, and yields its address."""
    # The default limit counts real time, which a slow and busy machine can exceed.
    command = [tool, "play", "--time-limit", str(PATIENCE), *words, "--port", "0"]
    with subprocess.Popen(command, cwd=folder, stdout=subprocess.PIPE, text=True) as server:
        try:
            yield server.stdout.readline().split()[0]
        finally:
            server.terminate()


class Page:
    def __init__(self, driver: WebDriver, address: str) -> None:
        self.driver = driver
        driver.get(address)
        self.settle()

    def find(self, selector: str) -> WebElement:
        return self.driver.find_element(By.CSS_SELECTOR, selector)

    def texts(self, selector: str) -> list[str]:
        """The text of each element that is not hidden."""
        return self.driver.execute_script(
            "return [...document.querySelectorAll(arguments[0])]"
            ".filter(e => !e.closest('[hidden]')).map(e => e.textContent.trim())",
            selector,
        )

    def until(self, condition: Callable[[], object]) -> None:
        WebDriverWait(self.driver, PATIENCE, 0.02).until(lambda _: condition())

    def settle(self) -> None:
        self.until(lambda: not self.driver.find_elements(By.CSS_SELECTOR, ".stale"))

    @property
    def text(self) -> str:
        return self.find("#scenario").get_property("value")

    def type(self, text: str) -> None:
        self.driver.execute_script("editor.replace(arguments[0])", text)

    def edit(self, action: Callable[[], object]) -> None:
        """Does something that changes the text, and waits for the new results."""
        before = self.text
        action()
        self.until(lambda: self.text != before)
        self.settle()

    def choose(self, design: str) -> None:
        Select(self.find("#designs")).select_by_visible_text(design)
        self.settle()

    def row(self, number: int) -> str:
        return self.find(f"#scores tbody tr:nth-child({number})").text

    def said(self, selector: str) -> str:
        self.until(lambda: self.find(selector).text)
        return self.find(selector).text

    @property
    def time(self) -> float:
        return float(self.find("#time").get_property("value"))

    def go_to(self, seconds: float) -> None:
        self.driver.execute_script(
            "arguments[0].value = arguments[1]; arguments[0].dispatchEvent(new Event('input'))",
            self.find("#time"),
            seconds,
        )

    def await_messages(self) -> None:
        self.until(lambda: self.texts(".map .clients rect"))

    def ask(self) -> None:
        self.find("#ask").click()
        self.until(lambda: self.texts("#advice .close"))

    def save(self) -> None:
        self.find("#save").click()
        self.until(lambda: "Saved" in self.find("#status").text)

    def open(self, name: str) -> None:
        """Chooses an entry of the menu of templates, without waiting for its results."""
        before = self.text
        Select(self.find("#templates")).select_by_visible_text(name)
        self.until(lambda: self.text != before)
