using MgrPlatform.Modules.Runs.Runtimes.DotNet;

namespace MgrPlatform.Modules.Tests.Runtimes;

public sealed class AnalyzerErrorsTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("mgrp-analyzers-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData("/warnaserror-", false)]
    [InlineData("/warnaserror+:NU1605,SYSLIB0011", false)]
    [InlineData("/warnaserror+:nullable,CS0168,219", false)]
    [InlineData("/warnaserror-:CA2200", false)]
    [InlineData("/warnaserror+", true)]
    [InlineData("/warnaserror+:NU1605,CA2200", true)]
    [InlineData("/warnaserror+:SYSLIB1045", true)]
    [InlineData("/ruleset:rules.ruleset", true)]
    [InlineData("/analyzerconfig:missing", true)]
    public void Only_an_option_that_can_name_an_analyzer_counts(string argument, bool expected) =>
        Assert.Equal(expected, AnalyzerErrors.ArePossible(["/optimize+", argument], _folder));

    [Theory]
    [InlineData("dotnet_diagnostic.CA2200.severity = error", true)]
    [InlineData("csharp_prefer_braces = true:error", true)]
    [InlineData("dotnet_diagnostic.CA2200.severity = warning # was: error", false)]
    [InlineData("# dotnet_diagnostic.CA2200.severity = error", false)]
    public void A_configuration_file_counts_if_it_makes_a_rule_an_error(string line, bool expected)
    {
        File.WriteAllText(Path.Combine(_folder, "my config"), $"[*.cs]\n{line}\n");

        Assert.Equal(expected, AnalyzerErrors.ArePossible(["/analyzerconfig:\"my config\""], _folder));
    }
}
