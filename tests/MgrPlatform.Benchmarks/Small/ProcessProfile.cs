using System.Globalization;
using MgrPlatform.Benchmarks.Measuring;
using MgrPlatform.Benchmarks.Scale;

namespace MgrPlatform.Benchmarks.Small;

/// <summary>One process's CPU time since its start, and its PSS.</summary>
/// <param name="FileMib">The part of the PSS that is in mapped files, which the kernel can reclaim.</param>
internal sealed record ProcessProfile(int Id, string Name, double CpuSeconds, double MemoryMib, double FileMib)
{
    private const string ModuleVariable = "MGRP_MODULE=";

    /// <summary>The part of the PSS that the kernel cannot reclaim without swap: anonymous and shared memory.</summary>
    public double DirtyMib => MemoryMib - FileMib;

    public static List<ProcessProfile> ReadAll(ProcessTree tree) => [.. tree.Members().Select(TryRead).OfType<ProcessProfile>()];

    /// <param name="earlier">The processes, a minute before this one was read.</param>
    public void AddTo(Report report, string benchmark, string @case, List<ProcessProfile> earlier)
    {
        var cpu = CpuSeconds - (earlier.Find(process => process.Id == Id)?.CpuSeconds ?? 0);
        var note = FormattableString.Invariant($"files {FileMib:0.0} MiB, CPU {cpu * 1000:0} ms/min");
        report.AddFigure(benchmark, $"{@case}, process {Name}", MemoryMib, "MiB", note: note);
    }

    private static ProcessProfile? TryRead(int id)
    {
        try
        {
            var memory = File.ReadAllLines($"/proc/{id}/smaps_rollup");
            return new ProcessProfile(id, NameOf(id), new ProcessTree([id]).OwnCpuSeconds(), Mib(memory, "Pss:"), Mib(memory, "Pss_File:"));
        }
        catch (IOException)
        {
            return null; // It has exited.
        }
    }

    private static double Mib(string[] lines, string field) => lines
        .Where(line => line.StartsWith(field, StringComparison.Ordinal))
        .Sum(line => long.Parse(line[field.Length..^"kB".Length], CultureInfo.InvariantCulture) / 1024.0);

    private static string NameOf(int id)
    {
        if (File.ReadAllText($"/proc/{id}/cmdline").Contains("mgrp_parent.py", StringComparison.Ordinal))
        {
            return "fork server";
        }

        var variables = File.ReadAllText($"/proc/{id}/environ").Split('\0');
        var module = Array.Find(variables, static variable => variable.StartsWith(ModuleVariable, StringComparison.Ordinal));
        return module?[ModuleVariable.Length..] ?? File.ReadAllText($"/proc/{id}/comm").Trim();
    }
}
