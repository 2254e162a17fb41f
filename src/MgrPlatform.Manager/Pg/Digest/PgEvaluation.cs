using MgrPlatform.Manager.Pg.Health;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Health;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Pg.Digest;

/// <summary>The encoded digest and the health checks of a PG map, as the monitors get them.</summary>
internal sealed class PgEvaluation
{
    private readonly (object Content, Release Release, PgHealthOptions Options) _inputs;
    private readonly CheckClock _clock;

    private PgEvaluation(PgMapSnapshot map, Release release, PgHealthOptions options, UTime now)
    {
        _inputs = (map.ContentToken, release, options);
        _clock = new CheckClock(now);
        var digest = DigestBuilder.Build(map, release, _clock, options.StuckThreshold);
        Problem = DigestGuard.TryEncode(digest, Features.Default, out var bytes, out var problem) ? null : problem;
        Digest = bytes;
        Checks = PgHealth.Check(map, _clock, options);
    }

    public ReadOnlyMemory<byte> Digest { get; }

    /// <summary>Why the digest must not be sent, or null.</summary>
    public string? Problem { get; }

    public IReadOnlyDictionary<string, HealthCheck> Checks { get; }

    /// <param name="release">The monitors' release.</param>
    /// <param name="previous">It is returned if neither the inputs nor the time that has passed can change the result.</param>
    public static PgEvaluation Of(PgMapSnapshot map, Release release, PgHealthOptions options, UTime now, PgEvaluation? previous = null) =>
        previous is not null && previous._inputs == (map.ContentToken, release, options) && previous._clock.IsValidAt(now)
            ? previous
            : new PgEvaluation(map, release, options, now);
}
