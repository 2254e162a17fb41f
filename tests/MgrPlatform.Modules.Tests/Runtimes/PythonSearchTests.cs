using MgrPlatform.Modules.Runs.Runtimes.Python;

namespace MgrPlatform.Modules.Tests.Runtimes;

/// <summary>Each interpreter is a script that prints a version.</summary>
public sealed class PythonSearchTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("mgrp-test-").FullName;

    [Theory]
    [InlineData("python3", "python3=3.9.2 python3.12=3.12.1", "python3")]
    [InlineData("python3", "python3=3.6.8 python3.8=3.8.1 python3.9=3.9.2 python3.11=3.11.2", "python3.11")]
    [InlineData("/usr/bin/python3", "python3=3.6.8 python3.9=3.9.2", "python3.9")]
    [InlineData("python3", "python3.9=3.9.2", "python3.9")]
    [InlineData("python3", "python3=3.6.8 python3.9=3.9.2 python3.12=broken", "python3.9")]
    [InlineData("python3", "python3=3.6.8 python3.8=3.8.1", "python3")]
    [InlineData("python3", "python3=broken python3.9=3.9.2", "python3")]
    [InlineData("python3.8", "python3.8=3.8.1 python3.9=3.9.2", "python3.8")]
    public void Only_a_missing_or_old_default_is_replaced_by_the_newest_python(string configured, string installed, string expected)
    {
        foreach (var program in installed.Split(' ').Select(static pair => pair.Split('=')))
        {
            var path = Path.Combine(_folder, program[0]);
            File.WriteAllText(path, $"#!/bin/sh\necho {path}; echo {program[1]}\n");
            File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        }

        var chosen = PythonSearch.Choose(configured, name => Directory.GetFiles(_folder, Path.GetFileName(name)).SingleOrDefault());

        Assert.Equal(expected, Path.GetFileName(chosen));
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);
}
