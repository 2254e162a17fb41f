using MgrPlatform.Modules.Tables;

namespace MgrPlatform.Modules.Findings;

/// <summary>Lines of text or a table, after the findings.</summary>
/// <param name="Chart">If not empty, the table is a chart, which only pages show: <c>bars</c>, or <c>usage</c> to mark nearfull.</param>
internal sealed record FindingsSection(string Title, string[] Lines, ResultTable? Table, string Chart);
