"""`python -m splitbrain` runs the program that the same wheel has installed."""

import os
import sys

from . import program

path = program("splitbrain")
os.execv(path, [path, *sys.argv[1:]])
