// A module with the same name as one of Splitbrain's.

/// The application's tables.
public let stockSchema: String = "CREATE TABLE stock (id integer PRIMARY KEY, units integer)"
