using MgrPlatform.Modules.Runs.Sandbox;

namespace MgrPlatform.Modules.Tests.Sandbox;

public sealed class OpenSslFilesTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("mgrp-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData(".include DIR/d/a.cnf", "d/a.cnf")]
    [InlineData(" .include=\\\n\"DIR/d/a.cnf\" # comment", "d/a.cnf")]
    [InlineData(".include = DIR/d", "d/a.cnf d/nested.conf fips.so")]
    [InlineData(".pragma includedir: DIR/d\n.include a.cnf", "d/a.cnf")]
    [InlineData("top = DIR\n[ s ]\nsub = $top/d\n[t]\n.include ${s::sub}/a.cnf", "d/a.cnf")]
    [InlineData(".include $ENV::PLACE/d/a.cnf", "d/a.cnf")]
    [InlineData("# .include DIR/d\n.include DIR/missing\n.include\nprivate_key = DIR/d/key.pem\nmodule = DIR/d\n[", "")]
    public void Included_files_and_providers_are_found_but_not_the_keys_next_to_them(string text, string expected)
    {
        Directory.CreateDirectory($"{_folder}/d");
        File.WriteAllText($"{_folder}/main", text.Replace("DIR", _folder, StringComparison.Ordinal));
        File.WriteAllText($"{_folder}/d/nested.conf", $".include {_folder}/main\nmodule = {_folder}/fips.so");
        Array.ForEach(["d/a.cnf", "d/key.pem", "fips.so"], file => File.WriteAllText($"{_folder}/{file}", ""));

        var found = new OpenSslFiles(new Dictionary<string, string> { ["OPENSSL_CONF"] = $"{_folder}/main", ["PLACE"] = _folder });

        var own = found.Files.Select(file => Path.GetRelativePath(_folder, file)).Where(static file => file[0] != '.');
        Assert.Equal($"{expected} main".Trim(), string.Join(' ', own.Order(StringComparer.Ordinal)));
    }
}
