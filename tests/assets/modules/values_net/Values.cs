using System;
using System.Text.Json;
using MgrPlatform.PluginSdk;

namespace Values;

/// <summary>Has one option of each type, named after the type, and prints their values.</summary>
public sealed class Values : MgrModule
{
    [ModuleOption]
    public bool? Bool { get; set; }

    [ModuleOption]
    public long? Int { get; set; }

    [ModuleOption]
    public ulong? Uint { get; set; }

    [ModuleOption(Type = "size")]
    public long? Size { get; set; }

    [ModuleOption]
    public double? Float { get; set; }

    [ModuleOption]
    public TimeSpan? Secs { get; set; }

    [ModuleOption(Type = "millisecs")]
    public TimeSpan? Millisecs { get; set; }

    [ModuleOption]
    public Guid? Uuid { get; set; }

    [ModuleCommand("value", Permission = "r", Description = "Print an option as JSON")]
    public string Value(string name) => JsonSerializer.Serialize<object?>(name switch
    {
        "bool" => Bool,
        "int" => Int,
        "uint" => Uint,
        "size" => Size,
        "float" => Float,
        "secs" => Secs?.TotalSeconds,
        "millisecs" => Millisecs?.TotalMilliseconds,
        _ => (object?)Uuid,
    });
}
