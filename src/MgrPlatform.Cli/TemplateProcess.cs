using System.ComponentModel;
using System.Diagnostics;
using System.Text.Json;

namespace MgrPlatform.Cli;

/// <summary>Renders a template in a child <c>mgrp-host</c>, because Handlebars generates code and NativeAOT cannot.</summary>
internal static class TemplateProcess
{
    /// <summary>The child's hidden subcommand. Its stdin has the template and the JSON, as length-prefixed strings.</summary>
    public const string Subcommand = "__template";

    /// <exception cref="CommandLineException">The template is invalid, or the child failed.</exception>
    public static string Render(string program, string template, JsonElement reply)
    {
        try
        {
            var start = new ProcessStartInfo(program, [Subcommand]) { RedirectStandardInput = true, RedirectStandardOutput = true };
            using var child = Process.Start(start)!;
            using (var input = new BinaryWriter(child.StandardInput.BaseStream))
            {
                input.Write(template);
                input.Write(reply.GetRawText());
            }

            using var output = new BinaryReader(child.StandardOutput.BaseStream);
            var text = output.ReadString();
            child.WaitForExit();
            return child.ExitCode == ExitCode.Success ? text : throw new CommandLineException(text, child.ExitCode);
        }
        catch (Exception error) when (error is Win32Exception or IOException)
        {
            throw new CommandLineException($"{program} could not render the template: {error.Message}", ExitCode.Failure);
        }
    }

    /// <summary>The child's side. It writes the rendered text, or the error message if the exit code is not 0.</summary>
    public static int Serve()
    {
        using var input = new BinaryReader(Console.OpenStandardInput());
        using var output = new BinaryWriter(Console.OpenStandardOutput());
        try
        {
            var template = input.ReadString();
            output.Write(TemplateReply.Render(template, JsonElement.Parse(input.ReadString())));
            return ExitCode.Success;
        }
        catch (CommandLineException error)
        {
            output.Write(error.Message);
            return error.ExitCode;
        }
    }
}
