// The cost breakdown of a comparison: stacked bars, a table by category, and each design's bill.

import Analysis
import Experiments
import ScenarioFile

extension ComparisonTable {
  /// Empty if the scenario has no cost section.
  var costs: Markup {
    let bills = comparison.candidates.compactMap { design in
      design.medianBill.map { (name: design.name, bill: $0) }
    }
    guard !bills.isEmpty else { return "" }
    let categories = CostCategory.allCases.filter { category in
      bills.contains { category.items(of: $0.bill).contains { $0.dollars != 0 } }
    }
    let rows = bills.map { name, bill -> [Markup] in
      let parts = categories.map { category -> Markup in
        let items = category.items(of: bill)
        guard !items.isEmpty else { return "none" }
        let isComplete = items.allSatisfy { $0.price != nil }
        return "\(MetricText.value(category.dollars(in: bill), .cost, isBillComplete: isComplete))"
      }
      return ["\(name)", "<strong>\(Self.total(bill))</strong>"] + parts
    }
    let table = Markup.table(["Design", "Total"] + categories.map(\.rawValue), rows: rows)
    let itemized = bills.map { name, bill -> Markup in
      let items = bill.items.map { BillReport.cells(of: $0).map { Markup(text: $0) } }
      let head = ["Item", "Quantity", "Unit price", "Per month", "Price source"]
      return "<h3>\(name)</h3>\(Markup.table(head, rows: items))"
    }
    return """
      <div class="data">\(table)</div>
      \(priceNotes.map(Chart.footnote))\(Markup.details("Itemized bills", itemized.joined()))
      """
  }

  private static func total(_ bill: Bill) -> String {
    MetricText.value(bill.monthly, .cost, isBillComplete: bill.isComplete)
  }

  /// Empty if nothing is priced.
  static func costChart(_ designs: [Candidate]) -> Markup {
    let bills = designs.compactMap { design in
      design.medianBill.map { (name: design.name, bill: $0) }
    }
    func style(_ category: CostCategory) -> String {
      "cost\(CostCategory.allCases.firstIndex(of: category) ?? 0)"
    }
    let priced = CostCategory.allCases.filter { category in
      bills.contains { category.dollars(in: $0.bill) > 0 }
    }
    guard !priced.isEmpty else { return "" }
    let rows = bills.map { name, bill -> RowChart.Row in
      let segments = priced.map { category -> RowChart.Segment in
        let dollars = category.dollars(in: bill)
        return RowChart.Segment(
          tooltip: "\(category.rawValue): \(moneyText(dollars))", style: style(category),
          value: dollars)
      }
      return RowChart.Row(name: name, value: total(bill), marks: .stack(segments))
    }
    return RowChart(
      caption: "Monthly bill by item",
      axis: Chart.Axis(metric: .cost, covering: bills.map(\.bill.monthly), allowsLogarithm: false),
      rows: rows, legend: priced.map { (name: $0.rawValue, style: style($0)) }
    ).figure
  }
}
