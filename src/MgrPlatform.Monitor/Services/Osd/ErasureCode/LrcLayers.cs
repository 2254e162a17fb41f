using System.Globalization;
using System.Text.Json;

namespace MgrPlatform.Monitor.Services.Osd.ErasureCode;

/// <summary>
/// Validates an <c>lrc</c> profile with explicit layers, such as <c>mapping=__DD__DD</c> and <c>layers=[["_cDD_cDD",""], …]</c>.
/// Each character is a chunk: a layer reads the chunks marked D and computes those marked c. Ceph's plugin does not check that
/// the layers are consistent. If they are not, an OSD aborts or cannot recover a chunk.
/// </summary>
internal static class LrcLayers
{
    private const char Data = 'D';
    private const char Coding = 'c';

    public static ErasureCode Read(ErasureCodeParameters parameters)
    {
        var layers = LrcJson.Lists(parameters, "layers");
        var mapping = parameters.Find("mapping")
            ?? throw ErasureCodeParameters.Refused("plugin=lrc requires a mapping with its layers: mapping=DD_");
        if (mapping.Length > ErasureCode.MaxChunks || layers.Count == 0)
        {
            throw ErasureCodeParameters.Refused(
                $"plugin=lrc requires at least one layer, and at most {ErasureCode.MaxChunks} chunks in its mapping");
        }

        var known = mapping.Select(static place => place == Data).ToArray();
        ErasureCode? whole = null;
        var chunk = 0L;
        foreach (var layer in layers)
        {
            var map = LrcJson.Text(layer, 0, "layers");
            Follow(map, known, isFirst: whole is null);
            var code = Code(map, layer.Count > 1 ? layer[1] : default);
            whole ??= code;
            chunk = chunk == 0 ? Chunk(parameters, code) : chunk;
            if (chunk % code.Alignment != 0)
            {
                throw ErasureCodeParameters.Refused(
                    $"layer {map} requires chunks of a multiple of {code.Alignment} bytes, but the first layer makes them {chunk} bytes; "
                    + "give both the same technique and packetsize");
            }
        }

        if (Array.IndexOf(known, false) is >= 0 and var missing)
        {
            throw ErasureCodeParameters.Refused($"no layer computes chunk {missing} of mapping={mapping}: it would be unrecoverable");
        }

        return ErasureCode.Of(whole!.DataChunks, mapping.Length - whole.DataChunks, whole.Alignment) with
        {
            MinChunkSize = whole.MinChunkSize,
        };
    }

    /// <summary>Returns the default parameters of a layer.</summary>
    public static Dictionary<string, string> DefaultParameters(int data, int coding) => new()
    {
        ["k"] = data.ToString(CultureInfo.InvariantCulture),
        ["m"] = coding.ToString(CultureInfo.InvariantCulture),
        ["plugin"] = "jerasure",
        ["technique"] = "reed_sol_van",
    };

    // Checks that a layer reads only chunks that are already known, and marks the chunks that it computes as known. The first
    // layer must read all data chunks, because it determines the chunk size.
    private static void Follow(string map, bool[] known, bool isFirst)
    {
        if (map.Length != known.Length)
        {
            throw ErasureCodeParameters.Refused(
                $"layer {map} has {map.Length} positions, but the mapping has {known.Length}: use _ for unused ones");
        }

        for (var place = 0; place < map.Length; place++)
        {
            var isInvalid = map[place] switch
            {
                Data => !known[place],
                Coding => known[place],
                _ => isFirst && known[place],
            };
            if (isInvalid)
            {
                throw ErasureCodeParameters.Refused(
                    $"layer {map} is invalid at position {place}: D must be data or computed by an earlier layer, "
                    + "c must be a new chunk, and the first layer must read all data");
            }
        }

        for (var place = 0; place < map.Length; place++)
        {
            known[place] |= map[place] == Coding;
        }
    }

    private static ErasureCode Code(string map, JsonElement options)
    {
        var (data, coding) = (map.Count(static place => place == Data), map.Count(static place => place == Coding));
        var given = DefaultParameters(data, coding);
        foreach (var (name, value) in Options(options))
        {
            given[name] = value;
        }

        var plugin = ErasureCodePlugin.Find(given["plugin"]);
        if (given["plugin"] is not ("jerasure" or "isa" or "shec"))
        {
            throw ErasureCodeParameters.Refused($"layer {map}: plugin={given["plugin"]} must be jerasure, isa or shec in a layer");
        }

        var code = plugin.Read(new ErasureCodeParameters(given));
        return code.DataChunks == data && code.CodingChunks == coding
            ? code
            : throw ErasureCodeParameters.Refused($"layer {map} has {data} D and {coding} c; leave its k and m out");
    }

    /// <summary>
    /// Parses a layer's options: a JSON object, or a string that holds JSON or pairs such as <c>technique=cauchy_good</c>.
    /// </summary>
    private static IEnumerable<KeyValuePair<string, string>> Options(JsonElement options)
    {
        if (options.ValueKind == JsonValueKind.Undefined)
        {
            return [];
        }

        if (options.ValueKind == JsonValueKind.String)
        {
            var text = options.GetString()!;
            if (LrcJson.Parse(text) is not { } inner)
            {
                return text.Split((char[])[' ', '\t', '\n'], StringSplitOptions.RemoveEmptyEntries)
                    .Select(static word => word.Split('=', 2))
                    .Select(static pair => KeyValuePair.Create(pair[0], pair.Length > 1 ? pair[1] : ""));
            }

            options = inner;
        }

        return options.ValueKind == JsonValueKind.Object
            && options.EnumerateObject().All(static pair => pair.Value.ValueKind == JsonValueKind.String)
            ? options.EnumerateObject().Select(static pair => KeyValuePair.Create(pair.Name, pair.Value.GetString()!))
            : throw ErasureCodeParameters.Refused(
                "layers: the second element of each list must be key=value pairs or an object of strings");
    }

    private static long Chunk(ErasureCodeParameters parameters, ErasureCode code) =>
        code.ChunkSize(StripeUnit.Read(parameters) ?? StripeUnit.Default);
}
