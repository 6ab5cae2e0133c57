// What space-time diagrams share: a line for each party, running down, arrows between them, and words above all lines.

import Histories

/// Parts of a drawing whose time runs down.
enum Lanes {
  /// An SVG document.
  static func document(width: Double, height: Double, about: String, _ body: Markup) -> Markup {
    """
    <svg xmlns="http://www.w3.org/2000/svg" width="\(Int(width))" height="\(Int(height))" \
    viewBox="0 0 \(Int(width)) \(Int(height))" font-family="monospace" font-size="11" role="img" \
    aria-label="\(about)">
    <defs><marker id="to" viewBox="0 0 8 8" refX="7" refY="4" markerWidth="8" markerHeight="8" \
    orient="auto"><path d="M0 0 L8 4 L0 8 z" fill="#444"/></marker></defs>
    <rect width="100%" height="100%" fill="white"/>
    \(body)</svg>

    """
  }

  /// A party's line under its name.
  static func lane(_ name: String, x: Double, until end: Double) -> Markup {
    """
    <text x="\(x)" y="36" text-anchor="middle" font-size="13" font-weight="bold">\(name)</text>
    <line x1="\(x)" y1="46" x2="\(x)" y2="\(end)" stroke="#bbb"/>

    """
  }

  static func arrow(from: (x: Double, y: Double), to: (x: Double, y: Double)) -> Markup {
    """
    <line x1="\(from.x)" y1="\(from.y)" x2="\(to.x)" y2="\(to.y)" \
    stroke="#444" marker-end="url(#to)"/>
    """
  }

  /// Text with a white outline, which keeps it readable over lines.
  static func text(
    _ x: Double, _ y: Double, _ words: String, _ colour: String, anchor: String = "start"
  ) -> Markup {
    """
    <text x="\(x.rounded())" y="\(y)" fill="\(colour)" text-anchor="\(anchor)" \
    paint-order="stroke" stroke="white" stroke-width="3">\(words)</text>

    """
  }
}
