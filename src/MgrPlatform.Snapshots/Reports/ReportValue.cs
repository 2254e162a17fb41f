using System.Globalization;
using System.Net;
using System.Numerics;
using System.Text.Json;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Snapshots.Reports;

/// <summary>
/// A value in a report, which may be missing. A method without a fallback requires the value, except that a missing collection is empty.
/// Failures are <see cref="InvalidDataException"/>s that name the value's path.
/// </summary>
internal sealed class ReportValue(JsonElement json, ReportValue? parent = null, string key = "")
{
    private const double WeightUnit = 0x10000;

    /// <summary>An item can take two bytes in the file, and a hundred in memory. The longest real lists have one item per PG.</summary>
    private const int MaxItems = 2 * SnapshotFormat.MaxPgs;

    public string Key => key;

    public bool Exists => json.ValueKind is not (JsonValueKind.Undefined or JsonValueKind.Null);

    public bool IsList => json.ValueKind == JsonValueKind.Array;

    public bool IsTrue => json.ValueKind == JsonValueKind.True || Text("") is "1" or "true";

    public ReportValue Required => Exists ? this : throw Invalid("");

    public IEnumerable<ReportValue> Items => Is(JsonValueKind.Array, "a list")
        ? json.EnumerateArray().Select((item, index) => new ReportValue(item, this, $"[{index}]"))
        : [];

    /// <summary>Ceph's JSON can repeat a key.</summary>
    public IEnumerable<ReportValue> Members => Is(JsonValueKind.Object, "an object")
        ? json.EnumerateObject().DistinctBy(static member => member.Name).Select(member => new ReportValue(member.Value, this, member.Name))
        : [];

    /// <summary>Ceph prints some lists as objects that repeat one key.</summary>
    public IEnumerable<ReportValue> Values => json.ValueKind == JsonValueKind.Object
        ? json.EnumerateObject().Select(member => new ReportValue(member.Value, this, member.Name))
        : Items;

    private string Path => parent is null ? "" : $"{parent.Path}{(parent.IsList ? "" : ".")}{key}";

    public ReportValue this[string name] =>
        new(Is(JsonValueKind.Object, "an object") && json.TryGetProperty(name, out var member) ? member : default, this, name);

    public InvalidDataException Invalid(string expected) => new(json.ValueKind switch
    {
        _ when !Exists => $"{Path} is missing",

        // A file with the wrong name may hold secrets.
        _ when parent is null => $"its JSON is not {expected}",
        _ => $"{Path} must be {expected}, not '{string.Concat(Text().Take(40))}'",
    });

    /// <summary>Returns this object, and requires one of its members.</summary>
    public ReportValue Having(string name) => this[name].Exists ? this : throw this[name].Invalid("");

    public string Text(string? fallback = null) => Exists ? json.ToString() : fallback ?? throw Invalid("");

    public T Number<T>()
        where T : struct, INumber<T>, IMinMaxValue<T> => Between(T.MinValue, T.MaxValue);

    public T Number<T>(T fallback)
        where T : struct, INumber<T>, IMinMaxValue<T> => Text("").Length == 0 ? fallback : Number<T>();

    public T Between<T>(T min, T max)
        where T : struct, INumber<T> =>
        T.TryParse(Text(), NumberStyles.Float, CultureInfo.InvariantCulture, out var number) && number >= min && number <= max
            ? number
            : throw Invalid(string.Create(CultureInfo.InvariantCulture, $"a number from {min} to {max}"));

    public T[] Numbers<T>()
        where T : struct, INumber<T>, IMinMaxValue<T> => [.. Items.Select(static item => item.Number<T>())];

    /// <summary>Converts a decimal weight to units of 1/65536.</summary>
    public uint Weight(double max) => (uint)Math.Round(Between(0, max) * WeightUnit);

    /// <summary>A number, or hexadecimal text.</summary>
    public ulong SnapId() =>
        json.ValueKind == JsonValueKind.String && ulong.TryParse(Text(), NumberStyles.HexNumber, CultureInfo.InvariantCulture, out var id)
            ? id
            : Number<ulong>();

    public PgId Pg() => PgId.TryParse(Text(), out var id) ? id : throw Invalid("a PG ID");

    /// <summary>The member of an enum that has this name in Ceph; null if there is none.</summary>
    public T? Named<T>(Func<T, string> nameOf)
        where T : struct, Enum => Enum.GetValues<T>().Where(value => nameOf(value) == Text("")).Select(static T? (value) => value)
        .FirstOrDefault();

    /// <summary>Zero for "never", which Ceph prints as <c>0.000000</c>.</summary>
    public UTime Time() => ParseTime(Text(""));

    public TimeSpan UtcOffset() =>
        DateTimeOffset.TryParse(Text(), CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
            ? time.Offset
            : throw Invalid("a time");

    /// <inheritdoc cref="Time"/>
    public static UTime ParseTime(string text) =>
        DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
        && time.ToUnixTimeSeconds() is > 0 and <= uint.MaxValue
            ? UTime.From(time)
            : UTime.Zero;

    /// <summary>Empty if it was redacted.</summary>
    public Guid Uuid() => Guid.TryParse(Text(""), out var uuid) ? uuid : Guid.Empty;

    /// <summary>Leaves out addresses that are blank or were redacted.</summary>
    public EntityAddressVector Addresses()
    {
        List<EntityAddress> addresses = [];
        foreach (var address in this["addrvec"].Items)
        {
            if (IPEndPoint.TryParse(address["addr"].Text(""), out var endPoint)
                && address["type"].Named<EntityAddressType>(EntityAddress.ToTypeName) is { } type)
            {
                addresses.Add(new EntityAddress(type, address["nonce"].Number(0u), endPoint));
            }
        }

        return new EntityAddressVector(addresses);
    }

    public OrderedDictionary<string, T> ByName<T>(Func<ReportValue, T> read) =>
        new(Members.OrderBy(static member => member.Key, StringComparer.Ordinal).Select(m => KeyValuePair.Create(m.Key, read(m))));

    public OrderedDictionary<string, string> Texts() => ByName(static member => member.Text(""));

    /// <summary>Indexes a list's items or an object's members, in the order of Ceph's encodings.</summary>
    public OrderedDictionary<TKey, T> ById<TKey, T>(Func<ReportValue, TKey> idOf, Func<ReportValue, T> read)
        where TKey : struct
    {
        OrderedDictionary<TKey, T> indexed = [];
        foreach (var item in (IsList ? Items : Members).OrderBy(idOf))
        {
            if (!indexed.TryAdd(idOf(item), read(item)))
            {
                throw new InvalidDataException($"{Path} lists {idOf(item)} twice");
            }
        }

        return indexed;
    }

    /// <summary>The number in a key such as <c>-1</c> or <c>feature_3</c>.</summary>
    public int KeyNumber() => int.TryParse(key.AsSpan(key.LastIndexOf('_') + 1), CultureInfo.InvariantCulture, out var number)
        ? number
        : throw new InvalidDataException($"the key {Path} must end in a number");

    private bool Is(JsonValueKind kind, string description)
    {
        if (!Exists)
        {
            return false;
        }

        if (json.ValueKind != kind)
        {
            throw Invalid(description);
        }

        var count = IsList ? json.GetArrayLength() : json.GetPropertyCount();
        return count <= MaxItems ? true : throw new InvalidDataException($"{(parent is null ? "it" : Path)} has over {MaxItems} items");
    }
}
