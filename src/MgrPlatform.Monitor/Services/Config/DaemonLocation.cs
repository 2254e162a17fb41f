using System.Globalization;
using MgrPlatform.Monitor.Services.Osd.Crush;
using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Config;

/// <summary>A daemon's CRUSH location and device class, which determine whether a masked option applies to it.</summary>
internal sealed class DaemonLocation
{
    private const string Host = "host";
    private const string Class = "class";

    private readonly CrushMap? _crush;
    private readonly SortedDictionary<string, string> _location = new(StringComparer.Ordinal);
    private readonly string _hostName;
    private readonly string _deviceClass = "";

    /// <param name="hostName">The host name that the daemon reports; empty if the request does not come from that daemon.</param>
    public DaemonLocation(EntityName daemon, string hostName, CrushMap? crush)
    {
        _crush = crush;
        _hostName = hostName;
        if (crush is not null && daemon.Type == EntityType.Osd
            && int.TryParse(daemon.Id, NumberStyles.None, CultureInfo.InvariantCulture, out var device))
        {
            _location = crush.LocationOf(device);
            _deviceClass = crush.ClassOf(device) ?? "";
        }
    }

    /// <summary>
    /// Whether every part of a mask, such as <c>host:h0</c> or <c>rack:r0/class:ssd</c>, matches. An empty mask always matches.
    /// </summary>
    public bool Fits(string mask) => Parts(mask).All(part => part.Kind == Class
        ? part.Value.Length == 0 || part.Value == _deviceClass
        : (_location.TryGetValue(part.Kind, out var place) && place == part.Value)
            || (part.Kind == Host && part.Value.Length > 0 && part.Value == _hostName));

    /// <summary>
    /// Returns how broad a mask is. From narrow to broad, the order is: CRUSH types (host before rack), a device class, no mask.
    /// </summary>
    public int Width(string mask)
    {
        var types = _crush?.TypeNames.Count ?? 0;
        return Parts(mask).Select(part => (part.Kind == Class ? null : _crush?.FindType(part.Kind)) ?? types)
            .DefaultIfEmpty(types + 1).Min();
    }

    private static IEnumerable<(string Kind, string Value)> Parts(string mask) => mask
        .Split('/', StringSplitOptions.RemoveEmptyEntries)
        .Select(static text => (Text: text, Colon: text.IndexOf(':', StringComparison.Ordinal)))
        .Select(static part => (part.Text[..part.Colon], part.Text[(part.Colon + 1)..]));
}
