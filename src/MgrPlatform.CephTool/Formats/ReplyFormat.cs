using System.Text;
using System.Text.Json;
using MgrPlatform.Commands;

namespace MgrPlatform.CephTool.Formats;

/// <summary>The parsed value of <c>-f</c>: the format to request from the cluster, and how to convert the reply locally.</summary>
/// <param name="Requested">The <c>format</c> to send with the command; null for the command's default.</param>
/// <param name="Rendering">How the reply is converted before it is printed.</param>
/// <param name="Template">The template text for <see cref="ReplyRendering.Template"/>.</param>
public sealed record ReplyFormat(string? Requested, ReplyRendering Rendering, string Template = "")
{
    private const string ScribanPrefix = "scriban=";

    internal static ReplyFormat Default { get; } = new(null, ReplyRendering.AsIs);

    /// <summary>Ceph's CLI prints an empty line with JSON.</summary>
    internal bool HasEmptyLine => Rendering == ReplyRendering.AsIs && Requested is "json" or "json-pretty";

    /// <param name="text">The value of <c>-f</c>: <c>json</c>, <c>yaml</c>, <c>scriban={{ status }}</c>, <c>scriban=@file</c>.</param>
    /// <exception cref="CommandLineException">No such format, or the template cannot be read or parsed.</exception>
    public static ReplyFormat Parse(string? text) => text switch
    {
        null => Default,
        "plain" or "json" or "json-pretty" or "xml" or "xml-pretty" => new ReplyFormat(text, ReplyRendering.AsIs),
        "yaml" => new ReplyFormat("json", ReplyRendering.Yaml),
        _ when IsScriban(text) => new ReplyFormat("json", ReplyRendering.Template, Checked(ReadTemplate(text[ScribanPrefix.Length..]))),
        _ when text.StartsWith("template=", StringComparison.Ordinal) => throw new CommandLineException(
            "-f template= (Handlebars) is not supported; write the template in Scriban, as in -f 'scriban={{ fsid }}', "
                + "-f 'scriban={{ for p in pools }}{{ p.pool_name }} {{ end }}' or -f scriban=@FILE"),
        _ => throw new CommandLineException(
            $"ceph: unknown format '{text}'; use json, json-pretty, yaml, plain or scriban='{{{{ key }}}}'"),
    };

    /// <summary>Checks the value of <c>-f</c> without reading a template's file, because a pipe can be read only once.</summary>
    /// <exception cref="CommandLineException">No such format, or the template cannot be parsed.</exception>
    public static void RequireKnown(string? text)
    {
        if (text is not null && !text.StartsWith(ScribanPrefix + '@', StringComparison.Ordinal))
        {
            _ = Parse(text);
        }
    }

    /// <summary>Converts a reply's output to the bytes that are printed.</summary>
    /// <param name="note">A line for stderr, or empty.</param>
    /// <exception cref="CommandLineException">The template fails to render. The message states that the command has run.</exception>
    internal ReadOnlyMemory<byte> Render(ReadOnlyMemory<byte> output, out string note)
    {
        note = "";
        if (Rendering == ReplyRendering.AsIs || output.IsEmpty)
        {
            return output;
        }

        try
        {
            using var reply = JsonDocument.Parse(output);
            return Encoding.UTF8.GetBytes(
                Rendering == ReplyRendering.Yaml ? YamlReply.Render(reply.RootElement) : Scriban(Template, reply.RootElement));
        }
        catch (JsonException)
        {
            note = "mgrp: this command did not return JSON; printing its output unchanged";
            return output;
        }
    }

    private static bool IsScriban(string text) => text.StartsWith(ScribanPrefix, StringComparison.Ordinal);

    /// <summary>A syntax error must be found before the command is sent, because the command may change the cluster.</summary>
    private static string Checked(string template)
    {
        WaitFor(ScribanTemplate.CheckAsync(template), context: "");
        return template;
    }

    private static string Scriban(string template, JsonElement reply) => WaitFor(
        ScribanTemplate.RenderAsync(template, reply, TimeSpan.FromSeconds(30), 2L << 30),
        context: "the command has run and succeeded, but its output could not be formatted: ").Result;

    private static T WaitFor<T>(T work, string context)
        where T : Task
    {
        try
        {
            work.GetAwaiter().GetResult();
            return work;
        }
        catch (CommandException error)
        {
            throw new CommandLineException($"ceph: {context}{error.Message}");
        }
    }

    private static string ReadTemplate(string text)
    {
        if (!text.StartsWith('@'))
        {
            return text;
        }

        try
        {
            return File.ReadAllText(text[1..]);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new CommandLineException($"ceph: cannot read the template: {error.Message}");
        }
    }
}
