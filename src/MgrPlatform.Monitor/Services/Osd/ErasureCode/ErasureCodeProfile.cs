using System.Text.RegularExpressions;
using MgrPlatform.Commands;
using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Monitor.Services.Osd.ErasureCode;

/// <summary>
/// A validated erasure code profile: its complete parameters, and the code and chunk size of the pools that use it. Pure.
/// </summary>
internal sealed partial record ErasureCodeProfile(ErasureCode Code, OrderedDictionary<string, string> Parameters, long Chunk)
{
    public const string Default = "default";
    private const int BlockSize = 4096;

    /// <summary>The number of data bytes in one stripe: k times the chunk size.</summary>
    public uint StripeWidth => (uint)(Chunk * Code.DataChunks);

    /// <summary>The root, failure domain and device class of the CRUSH rule for pools with this profile.</summary>
    public (string Root, string Domain, string? Class) Place => (
        Parameters["crush-root"],
        Parameters["crush-failure-domain"],
        Parameters["crush-device-class"] is { Length: > 0 } name ? name : null);

    /// <summary>
    /// Parses <c>key=value</c> arguments. Missing parameters come from the default profile, unless the arguments select another
    /// plugin.
    /// </summary>
    public static SortedDictionary<string, string> Parse(IReadOnlyList<string> arguments, OsdMapOptions options)
    {
        var (given, defaults) = (Pairs(arguments), DefaultParameters(options));
        if (given.Keys.FirstOrDefault(static name => name.StartsWith("ruleset-", StringComparison.Ordinal)) is { } obsolete)
        {
            throw ErasureCodeParameters.Refused($"{obsolete} was removed in Ceph 12; use crush-{obsolete["ruleset-".Length..]}");
        }

        if (given.TryGetValue("plugin", out var plugin) && plugin != defaults.GetValueOrDefault("plugin"))
        {
            return given;
        }

        if (defaults.Count == 0)
        {
            throw ErasureCodeParameters.Refused(
                $"osd_pool_default_erasure_code_profile '{options.DefaultErasureCodeProfile}' must be a JSON object or key=value pairs");
        }

        foreach (var (name, value) in defaults)
        {
            given.TryAdd(name, value);
        }

        return given;
    }

    /// <summary>
    /// Parses <c>osd_pool_default_erasure_code_profile</c>, which holds <c>key=value</c> pairs or a flat JSON object. The
    /// parameters are validated only when the profile is used.
    /// </summary>
    public static SortedDictionary<string, string> DefaultParameters(OsdMapOptions options) => Pairs(
        Pair().Matches(options.DefaultErasureCodeProfile).Select(static pair => $"{pair.Groups[1]}={pair.Groups[2]}"));

    /// <param name="defaultUnit">The stripe unit if the profile has none. It is rounded up to the code's alignment.</param>
    /// <exception cref="CommandException">OSDs could not use the profile.</exception>
    public static ErasureCodeProfile Read(IEnumerable<KeyValuePair<string, string>> given, long defaultUnit = StripeUnit.Default)
    {
        var parameters = new ErasureCodeParameters(given);
        var code = ErasureCodePlugin.Find(parameters.Values.GetValueOrDefault("plugin", "")).Read(parameters);
        parameters.Text("crush-root", "default");
        parameters.Text("crush-failure-domain", "host");
        parameters.Text("crush-device-class", "");
        var unit = StripeUnit.Read(parameters);
        var chunk = code.ChunkSize(unit ?? defaultUnit);
        if (unit is not null && chunk != unit)
        {
            throw ErasureCodeParameters.Refused(
                $"stripe_unit={unit} must be a multiple of {code.Alignment} with this profile, for example {chunk}");
        }

        if ((unit ?? defaultUnit) < code.MinChunkSize)
        {
            throw ErasureCodeParameters.Refused(
                $"chunks must have at least {code.MinChunkSize} bytes with this profile; add stripe_unit={code.MinChunkSize}, "
                + "or choose a smaller packetsize");
        }

        return chunk * code.DataChunks <= ErasureCode.MaxStripeSize
            ? new ErasureCodeProfile(code, new OrderedDictionary<string, string>(parameters.Values), chunk)
            : throw ErasureCodeParameters.Refused(
                $"a stripe of {code.DataChunks} chunks of {chunk} bytes is longer than an object may be ({ErasureCode.MaxStripeSize}); "
                + "choose a smaller stripe_unit or packetsize");
    }

    /// <summary>
    /// Rejects an explicit stripe unit that is not a multiple of 4 KiB, because it performs badly. <c>--force</c> skips this
    /// check.
    /// </summary>
    public void RequireWholeBlocks()
    {
        if (Parameters.ContainsKey("stripe_unit") && Chunk % BlockSize != 0)
        {
            throw ErasureCodeParameters.Refused(
                $"stripe_unit={Chunk} should be a multiple of {BlockSize}; add --force to use it anyway");
        }
    }

    /// <summary>Whether objects that were written with one profile can be read with the other.</summary>
    public bool IsSameCode(ErasureCodeProfile other) => CodeParameters(this).SequenceEqual(CodeParameters(other));

    /// <summary>Returns the reason why OSDs cannot use a stored profile, or null if they can.</summary>
    public static string? WhyUnusable(IReadOnlyDictionary<string, string> stored)
    {
        try
        {
            Read(stored);
            return null;
        }
        catch (CommandException refused)
        {
            return refused.Message;
        }
    }

    // Leaves out stripe_unit and crush-*, because a pool keeps the stripe width and the CRUSH rule with which it was created.
    private static IEnumerable<KeyValuePair<string, string>> CodeParameters(ErasureCodeProfile profile) =>
        profile.Parameters.Where(static pair => pair.Key != "stripe_unit" && !pair.Key.StartsWith("crush-", StringComparison.Ordinal));

    private static SortedDictionary<string, string> Pairs(IEnumerable<string> arguments)
    {
        var pairs = new SortedDictionary<string, string>(Utf8Order.Instance);
        foreach (var parts in arguments.Select(static argument => argument.Split('=', 2)))
        {
            pairs[parts[0]] = parts.ElementAtOrDefault(1) ?? "";
        }

        return pairs;
    }

    // The lookbehind lets a match start only at the beginning of a name, which keeps the matching time linear.
    [GeneratedRegex("""(?<![\w-])(?>([\w-]+))(?:=|"\s*:\s*"?)([^\s",}]*)""")]
    private static partial Regex Pair();
}
