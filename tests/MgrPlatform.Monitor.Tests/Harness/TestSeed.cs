using System.Globalization;

namespace MgrPlatform.Monitor.Tests.Harness;

internal static class TestSeed
{
    /// <summary><c>MGRP_SEED</c> if it is set. Only the full tier picks a random seed, so that CI is repeatable.</summary>
    public static int Choose()
    {
        if (int.TryParse(Environment.GetEnvironmentVariable("MGRP_SEED"), CultureInfo.InvariantCulture, out var seed))
        {
            return seed;
        }

        return Environment.GetEnvironmentVariable("MGRP_TESTS") == "full" ? Random.Shared.Next(1, 1_000_000) : 1;
    }
}
