#!/bin/sh
# Links a program of the debug build with the modules of the optimized build, which saves compiling them a second time.
# Both builds must be of the same sources, and the optimized one needs -enable-testing.
#   sh Tests/link-optimized.sh PRODUCT OUTPUT [MODULE]
# MODULE is that of the program, if it is not named after the product.
set -eu
cd "$(dirname "$0")/.."
objects=$2.objects

# The tool's list has every optimized module. The tests, the examples and their helpers are not in it.
tool=.build/release/splitbrain.product/Objects.LinkFileList
while IFS= read -r object; do
  optimized=${object%/debug/*}/release/${object##*/debug/}
  if grep -qF "${optimized%/*}/" "$tool"; then grep -Fx "$optimized" "$tool" || true; else echo "$object"; fi
done <".build/debug/$1.product/Objects.LinkFileList" >"$objects"

# SwiftPM names the entry point of a program, other than the tests, after its module.
case $1 in
*PackageTests) entry= ;;
*) entry=--defsym=main=${3:-$(echo "$1" | tr - _)}_main ;;
esac
"${SWIFT:-swift}c" -emit-executable -o "$2" "@$objects" -lsqlite3 ${entry:+-Xlinker "$entry"}
