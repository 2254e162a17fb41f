using MgrPlatform.Cli.Apply;
using MgrPlatform.TestKit;

namespace MgrPlatform.Cli.Tests.Apply;

public sealed class ModulesFileTests : IDisposable
{
    private const string Entry = "format: 1\nmodules:\n  a:\n    ";

    private readonly string _file = Path.GetTempFileName();
    private readonly List<ApplyException> _problems = [];

    public void Dispose() => File.Delete(_file);

    [Theory]
    [InlineData("format-1.yaml")]
    [InlineData("format-1.json")]
    public void The_stored_sample_keeps_its_values_as_they_are_written(string name)
    {
        var modules = new ModulesFile(RepositoryFolder.File($"tests/assets/apply/{name}"), _problems).Read();

        Assert.Empty(_problems);
        Assert.Equal([("hello", true), ("big", true), ("prometheus", false)], modules.Select(static each => (each.Name, each.IsEnabled)));
        Assert.Equal(("1.10", "observe"), (modules[0].Version, modules[0].Mode));
        Assert.Equal(["country=no", "interval=5m"], modules[0].Options.Select(static option => $"{option.Key}={option.Text}"));
        Assert.Equal("https://example.org/modules/big-1.0.0.mgrp", modules[1].Url);
        Assert.EndsWith("8901e23", modules[1].Sha256, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("{", "}")]
    [InlineData("{options: {", "}}")]
    public void Aliases_of_a_large_mapping_give_a_bounded_number_of_errors(string opening, string closing)
    {
        var keys = string.Join(", ", Enumerable.Range(0, 20_000).Select(static number => $"k{number}: "));
        var aliases = Enumerable.Range(1, 499).Select(static number => $"  m{number}: *a");
        File.WriteAllLines(_file, ["format: 1", "modules:", $"  m0: &a {opening}{keys}{closing}", .. aliases]);

        var thrown = Assert.Throws<ApplyException>(() => new ModulesFile(_file, _problems).Read());

        Assert.Contains("more than 100 mistakes", thrown.Message, StringComparison.Ordinal);
        Assert.Equal(100, _problems.Count);
    }

    [Theory]
    [InlineData("", 1, "is empty")]
    [InlineData("format: 1\nmodules:\n\ta:\n\t\tmode: act", 3, "tab")]
    [InlineData("modules:", 1, "format: 1")]
    [InlineData("\nformat: 2\nother: 1", 2, "newer mgrp")]
    [InlineData("format: 1\nmodules:\n- a", 2, "cannot be a list")]
    [InlineData("format: 1\nmodules:\n  a: 1.0", 3, "indented")]
    [InlineData("format: 1\nmodules:\n  My-Module:", 3, "not a module name")]
    [InlineData(Entry + "mode: act\n  a:", 5, "already given in line 3")]
    [InlineData(Entry + "mode: act\n---\nformat: 1", 5, "second document")]
    [InlineData(Entry + "enable: true", 4, "did you mean 'enabled'")]
    [InlineData(Entry + "enabled:", 4, "true or false")]
    [InlineData(Entry + "restore_data: maybe", 4, "true or false")]
    [InlineData(Entry + "restore_data: true\n    force: yes", 5, "cannot be combined")]
    [InlineData(Entry + "options: {word: \"sesame\\UFFFFFFFF\"}", 4, "invalid YAML")]
    [InlineData(Entry + "options: {word: \"sesame\\U80000000\"}", 4, "invalid YAML")]
    [InlineData(Entry + "options: {word: \"sesame\\U00110000\"}", 4, "invalid YAML")]
    [InlineData(Entry + "options: {word: \"sesame\\uD800\\UFFFFFFFF\"}", 4, "invalid YAML")]
    [InlineData(Entry + "mode: watch", 4, "observe or act")]
    [InlineData(Entry + "url: https://me:sesame@example.org/a", 4, "needs a sha256")]
    [InlineData(Entry + "file: absent.mgrp", 4, "cannot be read")]
    [InlineData(Entry + "options: {word:sesame}", 4, "a colon and a space")]
    [InlineData(Entry + "options: {word: a, x/port: sesame}", 4, "not the name of an option")]
    [InlineData(Entry + "options: {word: [sesame]}", 4, "one value")]
    [InlineData(Entry + "options:\n      word: *sesame", 5, "quote")]
    [InlineData(Entry + "options:\n      word: !sesame", 5, "quote")]
    [InlineData(Entry + "options:\n      word: #sesame", 5, "quote")]
    [InlineData(Entry + "options:\n      word: sesame: b", 5, "invalid YAML")]
    public void A_mistake_is_reported_with_its_line_and_without_its_value(string text, int line, string message)
    {
        File.WriteAllText(_file, text);

        var thrown = Record.Exception(() => new ModulesFile(_file, _problems).Read());

        var problem = Assert.IsType<ApplyException>(thrown ?? Assert.Single(_problems));
        Assert.Contains(message, problem.Message, StringComparison.Ordinal);
        Assert.Equal(line, problem.Line);
        Assert.DoesNotContain("sesame", problem.Message, StringComparison.Ordinal);
    }
}
