"""The compatibility check fails on breaking changes, and only on those."""

import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

import swift_surface
from check import breaks

HERE = Path(__file__).resolve().parent

LIBRARY = """
public protocol Strategy { func start(); func stop() }
extension Strategy { public func stop() {} }
public struct Box<Item: Hashable>: Sendable {
  public var count: Int
  public let limit: Int
  public func resize(to size: Int, label: String = "a, b)") {}
}
"""


def surface(**modules: str) -> set[str]:
    """Compiles modules in order, and returns the entries of `import Library`."""
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        for module, source in modules.items():
            (folder / "source.swift").write_text(source)
            compiler = [f"{swift_surface.SWIFT}c", "-emit-module", "-I.", "source.swift"]
            subprocess.run([*compiler, "-module-name", module], cwd=folder, check=True)
        return set(swift_surface.module_entries("Library", list(modules), [folder]))


class CommandTests(unittest.TestCase):
    def test_a_made_up_entry_fails(self) -> None:
        current = HERE / "releases/bdd7cbb.txt"
        with tempfile.TemporaryDirectory() as folder:
            release = Path(folder, "made-up.txt")
            release.write_bytes(current.read_bytes() + b"flag splitbrain run --made-up\n")
            command = [sys.executable, HERE / "check.py", current]
            same = subprocess.run([*command, current], capture_output=True, check=False)
            broken = subprocess.run([*command, release, current], capture_output=True, check=False)
        self.assertEqual((same.returncode, broken.returncode), (0, 1))
        self.assertIn(b"made-up: removed: flag splitbrain run --made-up\n", broken.stdout)


class SwiftTests(unittest.TestCase):
    released: set[str]

    @classmethod
    def setUpClass(cls) -> None:
        cls.released = surface(Library=LIBRARY)

    def test_a_move_needs_a_re_export(self) -> None:
        moved = surface(
            Core=LIBRARY, Middle="@_exported import Core", Library="@_exported import Middle"
        )
        self.assertEqual(moved, self.released)
        hidden = surface(Core=LIBRARY, Library="import Core")
        self.assertIn("removed: swift Library Box.count: var count: Int", breaks(moved, hidden))

    def test_compatible_changes_pass(self) -> None:
        changed = """
        public protocol Strategy { func start(); func stop(); func pause() }
        extension Strategy { public func start() {}; public func stop() {}; public func pause() {} }
        public protocol Checker { func check() }
        public struct Box<Item: Hashable>: Sendable, Equatable {
          public var count: Int { get { 0 } set {} }
          public var limit: Int
        }
        extension Box { public func resize(to length: Int = 0, label: String = "") {} }
        """
        self.assertEqual(breaks(self.released, surface(Library=changed)), [])

    def test_a_constructor_can_gain_an_option_with_a_default(self) -> None:
        def library(options: str) -> set[str]:
            function = f"public static func raft({options}) -> Self {{ Self() }}"
            return surface(Library=f"public struct StrategySetting {{ {function} }}")

        released = library("batch: Int? = nil, for: (any BinaryInteger)? = nil")
        more = "batch: Int? = nil, drop: [String] = [], for: (any BinaryInteger)? = nil"
        self.assertEqual(breaks(released, library(more)), [])
        for old, new, problem in [
            (" = []", "", "requires drop"),
            ("batch: Int?", "batch: Bool?", "batch: Int?"),
            ("for:", "from:", "for: (any BinaryInteger)?"),
        ]:
            self.assertIn(problem, "\n".join(breaks(released, library(more.replace(old, new)))))

    def test_breaking_changes_fail(self) -> None:
        for old, new, problem in [
            ("func start();", "func start(); func pause();", "requires Strategy.pause()"),
            ("extension Strategy", "extension Strategy where Self: Hashable", "requires Strategy."),
            ("public let", "let", "Box.limit"),
            ("size: Int", "size: Int64", "Box.resize(to:label:)"),
            (' = "a, b)"', "", "[default for parameter 2]"),
            ("public var", "public private(set) var", "[settable]"),
            (": Sendable", "", "Box conforms to Sendable"),
        ]:
            with self.subTest(problem):
                changed = surface(Library=LIBRARY.replace(old, new))
                self.assertIn(problem, "\n".join(breaks(self.released, changed)))


if __name__ == "__main__":
    unittest.main()
