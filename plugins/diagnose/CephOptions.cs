using System.Globalization;
using System.Text.Json;
using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Diagnose;

/// <summary>A value in the monitors' configuration database.</summary>
/// <param name="Who">The section and mask as <c>ceph config set</c> takes them, such as <c>osd/class:hdd</c>.</param>
internal sealed record OptionSetting(string Who, string Value)
{
    public double? Number => double.TryParse(Value, CultureInfo.InvariantCulture, out var number) ? number : null;
}

/// <summary>Resolves options from the output of <c>config dump</c>. A lookup returns null for an option that is not set there.</summary>
internal sealed class CephOptions
{
    private readonly Dictionary<string, Dictionary<string, OptionSetting>> _byName = [];

    public CephOptions(JsonElement dump)
    {
        foreach (var row in dump.Items())
        {
            var who = $"{row.Text("section")}/{row.Text("mask")}".TrimEnd('/');
            _byName.TryAdd(row.Text("name"), []);
            _byName[row.Text("name")][who] = new OptionSetting(who, row.Text("value"));
        }
    }

    /// <summary>Why no option is known; otherwise null.</summary>
    public string? Problem { get; private init; }

    public static CephOptions Unknown(string problem) => new(default) { Problem = problem };

    /// <param name="daemonType">Such as <c>mon</c>.</param>
    public OptionSetting? Find(string daemonType, string name) => First(name, [daemonType, "global"]);

    public OptionSetting? Find(PlacementOsd osd, string name) => First(name, Scopes(osd));

    /// <summary>Within a section, the smallest CRUSH bucket wins, and then the device class.</summary>
    private static IEnumerable<string> Scopes(PlacementOsd osd)
    {
        foreach (var section in (string[])[$"osd.{osd.Id}", "osd", "global"])
        {
            foreach (var (type, bucket) in osd.Location)
            {
                yield return $"{section}/{type}:{bucket}/class:{osd.DeviceClass}";
                yield return $"{section}/{type}:{bucket}";
            }

            yield return $"{section}/class:{osd.DeviceClass}";
            yield return section;
        }
    }

    private OptionSetting? First(string name, IEnumerable<string> scopes) =>
        _byName.TryGetValue(name, out var settings)
            ? scopes.Select(settings.GetValueOrDefault).OfType<OptionSetting>().FirstOrDefault()
            : null;
}
