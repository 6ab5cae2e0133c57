// Readers throw `HistoryError`, which the parsers in Support define, so importing Histories imports that module too.

@_exported import Support
