using System.Collections.Immutable;

namespace MgrPlatform.Modules.Data.Catalog;

/// <summary>A module's page in the console.</summary>
/// <param name="Command">The command of a page that consists of one table, or empty if the manifest lists sections.</param>
public sealed record PluginPage(string Title, string Command, int RefreshSeconds)
{
    public ImmutableArray<PageSection> Sections { get; init; } = [new(PageSection.TableView) { Title = Title, Command = Command }];

    /// <summary>The arguments that the user enters once for all sections.</summary>
    public ImmutableArray<string> Inputs { get; init; } = [];

    public ImmutableArray<PageArgument> Arguments { get; init; } = [];
}
