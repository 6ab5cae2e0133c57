// The tool itself: the command line with what the library has.

import SplitbrainCommand

@main enum Tool {
  static func main() { SplitbrainCommand.main(catalog: .standard) }
}
