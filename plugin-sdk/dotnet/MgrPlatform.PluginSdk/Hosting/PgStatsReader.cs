using System.Collections.Concurrent;
using System.Globalization;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using MgrPlatform.PluginSdk.Hosting.Json;

namespace MgrPlatform.PluginSdk.Hosting;

/// <summary>
/// Reads the PGs' statistics as a module's own records. It bypasses <see cref="DocumentCache"/>, because the text and its index would take
/// several times the memory of the records.
/// </summary>
internal sealed class PgStatsReader(IHostChannel channel)
{
    private readonly JsonSerializerOptions _options = new()
    {
        PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower,
        TypeInfoResolver = new DefaultJsonTypeInfoResolver(),
        DefaultBufferSize = 64 * 1024,
        Converters = { new SharedTextConverter(), new TimeConverter(), new ReadOnlyCollections() },
    };

    // The references are weak, so that the records are released once the module no longer uses them.
    private readonly ConcurrentDictionary<Type, (long Version, WeakReference<object> Pgs)> _latest = new();

    public async ValueTask<IReadOnlyList<TPg>> ReadAsync<TPg>(CancellationToken cancellationToken)
    {
        var parameters = new JsonObject { ["name"] = $"pg_stats {string.Join(' ', FieldsOf(typeof(TPg)))}" };
        object? held = null;
        if (_latest.TryGetValue(typeof(TPg), out var latest) && latest.Pgs.TryGetTarget(out held))
        {
            parameters["have"] = latest.Version;
        }

        var reply = await channel.CallAsync("get", parameters, cancellationToken).ConfigureAwait(false);
        if (held is not null && Replies.Member(reply, "unchanged") is { ValueKind: JsonValueKind.True })
        {
            return (IReadOnlyList<TPg>)held;
        }

        held = null; // This method's state must not keep the old version alive while the new one is parsed.
        var document = await ParseAsync<TPg>(reply, cancellationToken).ConfigureAwait(false)
            ?? throw new ModuleCallException(-ErrorCode.NotFound, "the manager has no PG statistics");
        var pgs = document.PgStats.AsReadOnly();
        if (IsImmutable(typeof(TPg), []))
        {
            _latest[typeof(TPg)] = (Replies.Integer(reply, "version"), new WeakReference<object>(pgs));
        }

        return pgs;
    }

    /// <summary>Other objects are parsed for each reader, because a change by one reader would affect the later ones.</summary>
    private static bool IsImmutable(Type type, HashSet<Type> seen)
    {
        if (type.IsPrimitive || type.IsEnum || type == typeof(string) || !seen.Add(type))
        {
            return true;
        }

        if (type.IsGenericType && type.GetGenericTypeDefinition() == typeof(IReadOnlyList<>))
        {
            return IsImmutable(type.GetGenericArguments()[0], seen);
        }

        // A struct is copied, so only the objects that it refers to matter.
        const BindingFlags Own = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;
        return !type.IsArray && !type.IsInterface
            && (type.BaseType is null || IsImmutable(type.BaseType, seen))
            && type.GetFields(Own).All(field => (type.IsValueType || field.IsInitOnly) && IsImmutable(field.FieldType, seen));
    }

    private async ValueTask<Selection<TPg>?> ParseAsync<TPg>(JsonElement reply, CancellationToken cancellationToken)
    {
        if (Replies.Text(reply, "path") is not { } path)
        {
            return Replies.Member(reply, "value")?.Deserialize<Selection<TPg>>(_options);
        }

        using var file = File.OpenRead(path);
        return await JsonSerializer.DeserializeAsync<Selection<TPg>>(file, _options, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>A member that cannot hold null is refused at once. Otherwise it would fail only after a failover.</summary>
    private List<string> FieldsOf(Type type)
    {
        var members = _options.GetTypeInfo(type).Properties
            .Where(static member => member.Set is not null || member.AssociatedParameter is not null)
            .ToList();
        if (members.Find(static member => member.Name is not ("pgid" or "state") && !AcceptsNull(member)) is { } strict)
        {
            throw new InvalidOperationException(
                $"the member of {type.Name} for the field '{strict.Name}' must be nullable, because a PG may not have reported it");
        }

        return members.ConvertAll(static member => member.Name);

        static bool AcceptsNull(JsonPropertyInfo member) => member.AssociatedParameter?.IsNullable ?? member.IsSetNullable;
    }

    private sealed class Selection<TPg>
    {
        public List<TPg> PgStats { get; set; } = [];
    }

    /// <summary>Most PGs have one of a few states, so a text that was read recently is returned again instead of a copy.</summary>
    private sealed class SharedTextConverter : JsonConverter<string>
    {
        private const int MaxSharedLength = 256;

        private readonly string?[] _recent = new string?[1024];

        public override string? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            if (reader.HasValueSequence || reader.ValueSpan.Length > MaxSharedLength)
            {
                return reader.GetString();
            }

            Span<char> buffer = stackalloc char[MaxSharedLength];
            ReadOnlySpan<char> text = buffer[..reader.CopyString(buffer)];
            var slot = (uint)string.GetHashCode(text, StringComparison.Ordinal) % _recent.Length;
            return _recent[slot] is { } known && text.SequenceEqual(known) ? known : _recent[slot] = text.ToString();
        }

        public override void Write(Utf8JsonWriter writer, string value, JsonSerializerOptions options) => throw new NotSupportedException();
    }

    /// <summary>Ceph writes a time that was never set as <c>0.000000</c>, and a zone without the colon that the default needs.</summary>
    private sealed class TimeConverter : JsonConverter<DateTimeOffset?>
    {
        private const int MaxLength = 64;

        public override DateTimeOffset? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            Span<char> buffer = stackalloc char[MaxLength];
            ReadOnlySpan<char> text = buffer[..reader.CopyString(buffer)];
            if (double.TryParse(text, CultureInfo.InvariantCulture, out _))
            {
                return null;
            }

            return DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
                ? time
                : throw new JsonException($"'{text}' is not a time");
        }

        public override void Write(Utf8JsonWriter writer, DateTimeOffset? value, JsonSerializerOptions options) =>
            throw new NotSupportedException();
    }
}
