using System.Collections.Immutable;

namespace MgrPlatform.Modules.Data.Catalog;

/// <summary>A table, chart, form or job list on a module's page. Members that the view does not use are empty.</summary>
public sealed record PageSection(string View)
{
    internal const string TableView = "table";
    internal const string FormView = "form";

    public string Title { get; init; } = "";

    /// <summary>The command's prefix.</summary>
    public string Command { get; init; } = "";

    /// <summary>Fixed arguments, which are converted by the command's declaration.</summary>
    public ImmutableSortedDictionary<string, string> Arguments { get; init; } = ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>The keys of the columns to show, or empty for all.</summary>
    public ImmutableArray<string> Columns { get; init; } = [];

    public string Metric { get; init; } = "";

    /// <summary>The optional arguments that a form asks for, or empty for all.</summary>
    public ImmutableArray<string> Fields { get; init; } = [];

    /// <summary>The label of a form's text area, whose content is sent as with <c>ceph -i</c>.</summary>
    public string InputLabel { get; init; } = "";

    /// <summary>What a form asks its command for: <c>text</c>, which is also the meaning of empty, or <c>structured</c>.</summary>
    public string Output { get; init; } = "";

    /// <summary>The names of the jobs to list, or empty for all.</summary>
    public ImmutableArray<string> Jobs { get; init; } = [];

    public ImmutableArray<PageThreshold> Thresholds { get; init; } = [];

    public ImmutableArray<RowAction> Actions { get; init; } = [];

    /// <summary>The console runs the command without asking the user.</summary>
    public bool IsPolled => Command.Length > 0 && View != FormView;
}
