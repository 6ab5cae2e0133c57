"""Finds the licence of each library in the packaged programs."""

import re
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
# The Debian package whose copyright file covers a static library.
DEBIAN_PACKAGES = {
    "libsqlite3.a": ("sqlite", "libsqlite3-dev"),
    "libz.a": ("zlib", "zlib1g-dev"),
    "libstdc++.a": ("gcc-runtime", "libstdc++-*-dev"),
    "libgcc.a": ("gcc-runtime", "libgcc-*-dev"),
    "libgcc_eh.a": ("gcc-runtime", "libgcc-*-dev"),
    "libc_nonshared.a": ("glibc", "libc6-dev"),
    # Swift's toolchain includes ICU without its licence.
    "lib_FoundationICU.a": ("icu", "libicu[0-9]*"),
}


def debian_copyright(package: str) -> Path:
    found = sorted(Path("/usr/share/doc").glob(f"{package}/copyright"))
    if not found:
        raise SystemExit(f"The licence in Debian's package {package} is missing. Install it.")
    return found[-1]


def collect(checkouts: Path, archives: list[Path]) -> dict[str, Path]:
    """Returns each licence by its path in a package. Fails for a library without one."""
    files = {"splitbrain/LICENSE": ROOT / "LICENSE"}
    for package in sorted(checkouts.iterdir()):
        found = [
            file
            for file in sorted([*package.iterdir(), *package.glob("Sources/**/*")])
            if re.fullmatch(r"(LICENSE|NOTICE)(\.\w+)?", file.name)
        ]
        if not found:
            raise SystemExit(f"The Swift package {package.name} has no licence file.")
        files |= {str(file.relative_to(checkouts)): file for file in found}
    # Yams includes LibYAML without its licence.
    files["libyaml/copyright"] = debian_copyright("libyaml-0-2")
    for archive in archives:
        if archive.name in DEBIAN_PACKAGES:
            name, debian_package = DEBIAN_PACKAGES[archive.name]
            files[f"{name}/copyright"] = debian_copyright(debian_package)
        elif archive.parent.parent.name == "swift_static":
            # The standard library, Foundation and Dispatch have the same licence.
            files["swift/LICENSE.txt"] = archive.parents[3] / "share/swift/LICENSE.txt"
        else:
            raise SystemExit(f"{archive} is linked in. Add its licence to {Path(__file__).name}.")
    return files
