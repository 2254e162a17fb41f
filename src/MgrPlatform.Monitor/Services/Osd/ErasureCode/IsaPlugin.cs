namespace MgrPlatform.Monitor.Services.Osd.ErasureCode;

/// <summary>The <c>isa</c> plugin: Reed-Solomon codes from Intel's ISA-L library.</summary>
internal sealed class IsaPlugin : ErasureCodePlugin
{
    private const int Vector = 32;

    public override ErasureCode Read(ErasureCodeParameters parameters)
    {
        parameters.RefuseMapping();
        var technique = parameters.Technique("reed_sol_van", "reed_sol_van", "cauchy");
        var (k, m) = parameters.Counts(7, 3);

        // Beyond these limits, a Vandermonde matrix cannot recover from every combination of m lost chunks.
        if (technique == "reed_sol_van" && (m > 4 || k > (m == 4 ? 21 : 32)))
        {
            throw ErasureCodeParameters.Refused(
                $"k={k} m={m}: technique=reed_sol_van of plugin=isa supports m up to 4, and k up to 32, or 21 with m=4; "
                + "technique=cauchy supports larger values");
        }

        return ErasureCode.Of(k, m, Vector);
    }
}
