// The sentences with which a report names the gaps in its input.

import ScenarioFile
import Support

extension [InputGap] {
  /// A sentence for each of the first gaps. Gaps that can touch a rule come first.
  var notes: [String] {
    let most: Int = 3
    let all: [InputGap] = (filter { !$0.rules.isEmpty } + self).distinct(by: \.text)
    let shown: [String] = all.prefix(most).map { gap in
      "Gap at \(gap.text.oneLine.cut(to: 400))" + (gap.rules.isEmpty ? " It touches no rule." : "")
    }
    return shown + (all.count > most ? ["splitbrain validate lists all \(all.count) gaps."] : [])
  }
}
