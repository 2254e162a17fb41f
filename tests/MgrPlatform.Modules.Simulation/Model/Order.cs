using System.Text.Json.Nodes;

namespace MgrPlatform.Modules.Simulation.Model;

/// <summary>A command that can change a module's version, options or data.</summary>
internal abstract record Order(string Module)
{
    public bool RestoresData { get; init; }

    public bool IsForced { get; init; }

    public bool SkipsCopy { get; init; }

    /// <summary>The client gives up when its manager is replaced. Otherwise it sends the command to the next one.</summary>
    public bool IsSentOnce { get; init; }

    public JsonObject ToJson()
    {
        var command = this switch
        {
            Upgrade upgrade => upgrade.Arguments(),
            Rollback { From: { } from } => new JsonObject { ["prefix"] = "module rollback", ["from"] = $"{from.Version}" },
            Rollback => new JsonObject { ["prefix"] = "module rollback" },
            Import => new JsonObject { ["prefix"] = "module import" },
            _ => new JsonObject { ["prefix"] = "module purge", ["yes_i_really_mean_it"] = true },
        };
        command["module"] = Module;
        (string Name, bool IsSet)[] flags = [("restore_data", RestoresData), ("force", IsForced), ("no_data_copy", SkipsCopy)];
        foreach (var (name, _) in flags.Where(static flag => flag.IsSet))
        {
            command[name] = true;
        }

        return command;
    }

    /// <summary>It also sets or resets the option, as <c>mgrp module apply</c> does.</summary>
    public sealed record Upgrade(Code Code) : Order(Code.Name)
    {
        public bool IsFirst { get; init; }

        public long? WatchSeconds { get; init; }

        /// <summary>A null value resets the option. The model does not follow these.</summary>
        public IReadOnlyList<(string Name, string? Value)> OtherOptions { get; init; } = [];

        public JsonObject Arguments()
        {
            var command = new JsonObject { ["prefix"] = IsFirst ? "module install" : "module upgrade", ["grant"] = true };
            if (WatchSeconds is { } seconds)
            {
                command["watch_seconds"] = seconds;
            }

            var options = OtherOptions.Append((Name: Code.OptionName, Value: Code.Option));
            foreach (var (name, value) in options)
            {
                var list = command[value is null ? "reset_option" : "option"] ??= new JsonArray();
                list.AsArray().Add((JsonNode)(value is null ? name : $"{name}={value}"));
            }

            return command;
        }
    }

    /// <param name="From">If it is null, the operator names the version that <c>module info</c> shows just before the command.</param>
    public sealed record Rollback(string Module, Code? From = null) : Order(Module);

    public sealed record Import(string Module, byte[] File) : Order(Module)
    {
        public StoreContent Data { get; } = StoreContent.OfExport(File);
    }

    public sealed record Purge(string Module) : Order(Module);
}
