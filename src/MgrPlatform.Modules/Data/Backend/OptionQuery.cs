namespace MgrPlatform.Modules.Data.Backend;

/// <summary>The arguments of the document <c>daemon_options</c>.</summary>
/// <param name="Options">The type is <c>mon</c>, <c>mgr</c> or <c>osd</c>.</param>
/// <param name="Osds">The OSDs whose reports a sidecar fetches from the manager.</param>
public sealed record OptionQuery(IReadOnlyList<(string Type, string Name)> Options, IReadOnlyList<int> Osds);
