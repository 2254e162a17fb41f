using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Manager.State;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Placement;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Backend;

/// <summary>Writes the document <c>daemon_options</c>.</summary>
internal sealed class DaemonOptionsDocument(OsdSettingsSource source, ClusterState state)
{
    /// <returns>Null until there is an OSD map.</returns>
    public async Task<ReadOnlyMemory<byte>?> ReadAsync(OptionQuery query, CancellationToken cancellationToken)
    {
        if (state.OsdMap is not { } map)
        {
            return null;
        }

        var daemons = query.Options.Select(static option => option.Type).Distinct()
            .ToDictionary(static type => type, type => ListDaemons(type, map));
        var wanted = daemons.Where(static type => type.Key != "osd").SelectMany(static type => type.Value).Union(query.Osds.Select(Osd));
        var (settings, problem) = await source.ReadAsync(wanted, cancellationToken);
        return JsonBytes.Write(json =>
        {
            json.WriteStartObject();
            json.WriteString("problem", problem);
            json.WriteStartObject("options");
            foreach (var (type, name) in query.Options)
            {
                json.WriteStartObject($"{type}:{name}");
                json.WriteString("default", settings.FindDefault(map.Daemons.RequireOsdRelease, name));
                var values = settings.Resolve(map, daemons[type], name).Zip(daemons[type]);
                WriteValues(json, values.ToLookup(static pair => pair.First, static pair => pair.Second.Id));
                json.WriteEndObject();
            }

            json.WriteEndObject();
            json.WriteEndObject();
        });
    }

    private static EntityName Osd(int id) => new(EntityType.Osd, $"{id}");

    private static void WriteValues(Utf8JsonWriter json, ILookup<EffectiveOption, string> groups)
    {
        var values = groups.Select(static group => group.Key.Value).Distinct().ToList();
        json.WriteString("value", values is [var common] ? common : null);
        json.WriteBoolean("differs", values.Count(static value => value is not null) > 1);
        json.WriteStartArray("settings");
        foreach (var group in groups)
        {
            json.WriteStartObject();
            json.WriteString("value", group.Key.Value);
            json.WriteString("source", group.Key.Source);
            json.WriteString("section", group.Key.Section);
            json.WriteStartArray("daemons");
            foreach (var id in group)
            {
                json.WriteStringValue(id);
            }

            json.WriteEndArray();
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }

    private List<EntityName> ListDaemons(string type, OsdMap map) => type switch
    {
        "osd" => [.. Enumerable.Range(0, map.Client.MaxOsd).Where(map.Exists).Select(Osd)],
        "mon" => [.. (state.MonMap?.Ranks ?? []).DefaultIfEmpty("").Select(static name => new EntityName(EntityType.Monitor, name))],
        _ => [new EntityName(EntityType.Manager, state.MgrMap?.ActiveName ?? SavedActiveManager())],
    };

    /// <summary>A snapshot has the manager map only as a document.</summary>
    private string SavedActiveManager() =>
        state.FindDocument("mgr_map") is { } saved && JsonElement.Parse(saved.Json.Span).TryGetProperty("active_name", out var name)
            ? name.ToString()
            : "";
}
