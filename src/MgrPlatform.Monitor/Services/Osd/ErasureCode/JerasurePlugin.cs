namespace MgrPlatform.Monitor.Services.Osd.ErasureCode;

/// <summary>The <c>jerasure</c> plugin: Reed-Solomon codes, and bit-matrix codes that XOR packets.</summary>
internal sealed class JerasurePlugin : ErasureCodePlugin
{
    private const int Vector = 16;
    private const int Word = sizeof(int);
    private const int MaxPrime = 257;
    private const int PacketSize = 2048;

    public override ErasureCode Read(ErasureCodeParameters parameters)
    {
        parameters.RefuseMapping();
        return parameters.Technique(
            "", "reed_sol_van", "reed_sol_r6_op", "cauchy_orig", "cauchy_good", "liberation", "blaum_roth", "liber8tion") switch
        {
            "reed_sol_van" => ReedSolomon(parameters),
            "reed_sol_r6_op" => RaidSix(parameters),
            "liberation" => Liberation(parameters),
            "blaum_roth" => BlaumRoth(parameters),
            "liber8tion" => Liber8tion(parameters),
            _ => Cauchy(parameters),
        };
    }

    private static ErasureCode ReedSolomon(ErasureCodeParameters parameters)
    {
        var (k, m) = parameters.Counts(7, 3);
        var w = FieldWidth(parameters);
        return IsPerChunk(parameters) ? PerChunk(k, m, w * Vector) : ErasureCode.Of(k, m, Aligned(w));
    }

    private static ErasureCode RaidSix(ErasureCodeParameters parameters)
    {
        var (k, m) = parameters.Counts(7, 2);
        RequireTwo(m, "reed_sol_r6_op");
        return ErasureCode.Of(k, m, Aligned(FieldWidth(parameters)));
    }

    private static ErasureCode Cauchy(ErasureCodeParameters parameters)
    {
        var (k, m) = parameters.Counts(7, 3);
        var w = parameters.Number("w", 8);
        if (w is < 1 or > 32 || k + m > 1L << w)
        {
            throw ErasureCodeParameters.Refused(
                $"w={w} must be from 1 to 32, and k+m={k + (long)m} at most two to the power of w; try w=8");
        }

        var packets = (long)w * Packet(parameters);
        if (!IsPerChunk(parameters))
        {
            return ErasureCode.Of(k, m, Aligned(packets));
        }

        // Otherwise the plugin pads the chunk to a size that is not a whole number of packets, and then writes past its end.
        return packets % Vector == 0
            ? PerChunk(k, m, packets)
            : throw ErasureCodeParameters.Refused(
                $"w*packetsize={packets} must be a multiple of {Vector} with jerasure-per-chunk-alignment; try packetsize=2048");
    }

    private static ErasureCode Liberation(ErasureCodeParameters parameters)
    {
        var (k, m) = parameters.Counts(2, 2);
        var w = parameters.Number("w", 7);
        return IsPrime(w) && w > 2
            ? Packets(parameters, k, m, w, "liberation")
            : throw ErasureCodeParameters.Refused(
                $"w={w} must be a prime number from 3 to {MaxPrime} for technique=liberation; try w=7");
    }

    private static ErasureCode BlaumRoth(ErasureCodeParameters parameters)
    {
        var (k, m) = parameters.Counts(2, 2);

        // Ceph also accepts w=7, the default in 16.2, but some pairs of lost chunks are then recovered with wrong data.
        var w = parameters.Number("w", 6);
        return w > 2 && IsPrime(w + 1L)
            ? Packets(parameters, k, m, w, "blaum_roth")
            : throw ErasureCodeParameters.Refused(
                $"w={w} must be greater than 2 for technique=blaum_roth, and w+1 a prime number up to {MaxPrime}; try w=6");
    }

    private static ErasureCode Liber8tion(ErasureCodeParameters parameters)
    {
        var (k, m) = parameters.Counts(2, 2);
        RequireTwo(m, "liber8tion");
        var w = parameters.Number("w", 8);
        return w == 8
            ? Packets(parameters, k, m, w, "liber8tion")
            : throw ErasureCodeParameters.Refused($"w={w} must be 8 for technique=liber8tion");
    }

    private static ErasureCode Packets(ErasureCodeParameters parameters, int k, int m, int w, string technique)
    {
        if (m > 2)
        {
            // Ceph accepts this, but its OSDs then crash or store parity that cannot recover anything.
            throw ErasureCodeParameters.Refused(
                $"m={m} must be 1 or 2 for technique={technique}; technique=reed_sol_van supports larger values");
        }

        if (k > w)
        {
            throw ErasureCodeParameters.Refused($"k={k} must not be greater than w={w} for technique={technique}");
        }

        var packet = Packet(parameters);
        return packet % Word == 0 || technique == "liber8tion"
            ? ErasureCode.Of(k, m, Aligned((long)w * packet))
            : throw ErasureCodeParameters.Refused($"packetsize={packet} must be a multiple of {Word} for technique={technique}");
    }

    private static int Packet(ErasureCodeParameters parameters) => parameters.Number("packetsize", PacketSize) is > 0 and var size
        ? size
        : throw ErasureCodeParameters.Refused($"packetsize={parameters.Find("packetsize")} must be greater than 0; try {PacketSize}");

    private static int FieldWidth(ErasureCodeParameters parameters) => parameters.Number("w", 8) is (8 or 16 or 32) and var w
        ? w
        : throw ErasureCodeParameters.Refused($"w={parameters.Find("w")} must be 8, 16 or 32 for a Reed-Solomon code");

    private static bool IsPerChunk(ErasureCodeParameters parameters) =>
        parameters.Text("jerasure-per-chunk-alignment", "false") is "true" or "yes";

    private static ErasureCode PerChunk(int k, int m, long alignment) =>
        ErasureCode.Of(k, m, alignment) with { MinChunkSize = alignment };

    private static long Aligned(long packets) => packets * Word % Vector == 0 ? packets * Word : packets * Vector;

    private static void RequireTwo(int m, string technique)
    {
        if (m != 2)
        {
            throw ErasureCodeParameters.Refused($"m={m} must be 2 for technique={technique}");
        }
    }

    private static bool IsPrime(long number)
    {
        if (number is < 2 or > MaxPrime)
        {
            return false;
        }

        for (var divisor = 2; divisor * divisor <= number; divisor++)
        {
            if (number % divisor == 0)
            {
                return false;
            }
        }

        return true;
    }
}
