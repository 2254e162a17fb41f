using System.Globalization;
using MgrPlatform.Commands;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>Parses the arguments that OSD commands have in common. Invalid values fail with Ceph's error messages.</summary>
internal static class OsdArguments
{
    public static bool IsAll(IReadOnlyList<string> ids) => ids.Count > 0 && ids[0] is "all" or "any" or "*";

    /// <summary>Parses OSD IDs of the form <c>0</c> or <c>osd.0</c>.</summary>
    public static IReadOnlyList<int> Ids(IReadOnlyList<string> texts) => [.. texts.Select(Id)];

    public static int Id(string text) => TryId(text, out var id)
        ? id
        : throw new CommandException(Errno.Invalid, $"Expected option value to be integer, got '{Digits(text)}'invalid osd id-1");

    public static bool TryId(string text, out int id) =>
        int.TryParse(Digits(text), NumberStyles.None, CultureInfo.InvariantCulture, out id);

    /// <summary>Parses an argument that holds one OSD ID, as a number or as <c>osd.N</c>.</summary>
    public static int Osd(this CommandArguments arguments, string name = "id")
    {
        var text = arguments.Find(name);
        var digits = text?.StartsWith("osd.", StringComparison.Ordinal) == true ? text[4..] : text;
        return int.TryParse(digits, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var id)
            ? id
            : throw new CommandException(Errno.Invalid, $"bad or missing field '{name}'");
    }

    public static PgId Pg(this CommandArguments arguments)
    {
        var text = arguments.String("pgid");
        return PgId.TryParse(text, out var pg) ? pg : throw new CommandException(Errno.Invalid, $"invalid pgid '{text}'");
    }

    /// <summary>Parses the argument <c>pgid</c>. Throws ENOENT if the PG does not exist in the pending map.</summary>
    public static PgId Pg(this PendingOsdMap map, CommandArguments arguments)
    {
        var pg = arguments.Pg();
        return pg.Seed < map.FindPool(pg.Pool)?.PgCount ? pg : throw new CommandException(Errno.NotFound, $"pgid '{pg}' does not exist");
    }

    /// <summary>Parses a CRUSH location such as <c>host=vm root=default</c> into bucket names by type.</summary>
    public static SortedDictionary<string, string> Location(this CommandArguments arguments)
    {
        var location = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var text in arguments.Strings("args").SelectMany(static texts => texts.Split(' ', StringSplitOptions.RemoveEmptyEntries)))
        {
            var equals = text.IndexOf('=', StringComparison.Ordinal);
            if (equals <= 0 || equals == text.Length - 1)
            {
                throw new CommandException(Errno.Invalid, $"bad crush location '{text}'");
            }

            location[text[..equals]] = text[(equals + 1)..];
        }

        return location;
    }

    /// <summary>Formats a CRUSH location as Ceph does: <c>{host=vm,root=default}</c>.</summary>
    public static string Text(IReadOnlyDictionary<string, string> location) =>
        "{" + string.Join(',', location.Select(static pair => $"{pair.Key}={pair.Value}")) + "}";

    /// <summary>Parses a size with an optional unit, such as <c>10M</c>, <c>4096</c> or <c>1Gi</c>.</summary>
    /// <param name="binary">Whether K means 1024 instead of 1000. Ki always means 1024.</param>
    public static long Size(string text, bool binary)
    {
        var digits = 0;
        while (digits < text.Length && char.IsAsciiDigit(text[digits]))
        {
            digits++;
        }

        var unit = text[digits..].TrimEnd('B', 'b');
        var isBinary = binary || unit.EndsWith('i');
        var power = unit.TrimEnd('i') switch
        {
            "" => 0,
            "k" or "K" => 1,
            "M" => 2,
            "G" => 3,
            "T" => 4,
            "P" => 5,
            "E" => 6,
            _ => -1,
        };
        if (digits == 0 || power < 0 || !long.TryParse(text[..digits], NumberStyles.None, CultureInfo.InvariantCulture, out var number))
        {
            var reason = binary ? "strict_iecstrtoll: illegal prefix or value" : "strict_si_cast: unit prefix not recognized";
            throw new CommandException(Errno.Invalid, $"error parsing value '{text}': {reason}");
        }

        for (var factor = isBinary ? 1024 : 1000; power > 0; power--)
        {
            if (number > long.MaxValue / factor)
            {
                var reason = binary ? "strict_iecstrtoll: value seems to be too large" : "strict_sistrtoll: value out of range";
                throw new CommandException(Errno.Invalid, $"error parsing value '{text}': {reason}");
            }

            number *= factor;
        }

        return number;
    }

    public static CommandException NoSuchOsd(int osd) => new(Errno.NotFound, $"osd.{osd} does not exist");

    public static CommandException NoSuchPool(string name) => new(Errno.NotFound, $"unrecognized pool '{name}'");

    /// <summary>Looks up a pool by name. Throws ENOENT if it does not exist.</summary>
    public static (long Id, PgPool Pool) Pool(this PendingOsdMap map, string name)
    {
        var id = map.FindPool(name) ?? throw NoSuchPool(name);
        return (id, map.FindPool(id)!);
    }

    /// <inheritdoc cref="Pool(PendingOsdMap, string)"/>
    public static (long Id, PgPool Pool) Pool(this OsdMap map, string name)
    {
        foreach (var (id, known) in map.Client.PoolNames)
        {
            if (known == name)
            {
                return (id, map.Client.Pools[id]);
            }
        }

        throw NoSuchPool(name);
    }

    private static string Digits(string text) => text.StartsWith("osd.", StringComparison.Ordinal) ? text[4..] : text;
}
