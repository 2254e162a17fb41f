using System.Text.Json.Nodes;

namespace MgrPlatform.Plugins.Rest.Requests;

/// <summary>Monitor commands to run in order, and the conditions under which the change is complete.</summary>
/// <param name="Headline">What it does, in a few words.</param>
/// <param name="Commands">Command maps: <c>{"prefix": "osd pool create", …}</c>.</param>
/// <param name="ChangesOsdMap">The change is complete only when the manager's OSD map is as new as the monitors'.</param>
/// <param name="CreatesPlacementGroups">Done only when no placement group is being created.</param>
internal sealed record ChangePlan(
    string Headline, IReadOnlyList<JsonObject> Commands, bool ChangesOsdMap = true, bool CreatesPlacementGroups = false);
