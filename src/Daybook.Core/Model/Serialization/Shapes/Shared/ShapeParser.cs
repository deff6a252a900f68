using System.Globalization;
using System.Text;

namespace Daybook.Core.Model;

/// <summary>Reads what <see cref="ShapeText"/> writes, and the lock file lines of 0.1.0.</summary>
internal sealed class ShapeParser(string text)
{
    private const int MaxDepth = 500;

    private readonly List<Shape> _objects = [];
    private int _at;
    private int _depth;

    /// <returns>Null if the text is not a shape.</returns>
    public static Shape? TryParse(string text)
    {
        try
        {
            var parser = new ShapeParser(text);
            var shape = parser.ReadShape();
            return parser._at == text.Length ? shape : null;
        }
        catch (Exception e) when (e is FormatException or OverflowException)
        {
            return null;
        }
    }

    private Shape ReadShape()
    {
        if (++_depth > MaxDepth)
            throw new FormatException();
        var shape = Take("{") ? ReadObject() : Take("[") ? ReadCollection() : Take("enum(") ? ReadEnum() : Take("@") ? ReadReference()
            : Shape.Named(ReadTypeName());
        _depth--;
        return Take("?") ? Shape.Of(ShapeKind.Nullable, shape) : shape;
    }

    private Shape ReadObject()
    {
        var shape = new Shape(ShapeKind.Object);
        _objects.Add(shape);
        ReadList("}", () => shape.Members.Add(ReadMember()));
        if (!Take("by "))
            return shape;
        shape.Discriminator = ReadName();
        Expect("(");
        ReadList(")", () => shape.Variants.Add(ReadMember()));
        return shape;
    }

    private ShapeMember ReadMember()
    {
        var name = ReadName();
        Expect(":");
        return new ShapeMember(name, ReadShape());
    }

    private Shape ReadCollection()
    {
        var first = ReadShape();
        var shape = Take("=>") ? Shape.Of(ShapeKind.Map, ReadShape(), first) : Shape.Of(ShapeKind.List, first);
        Expect("]");
        return first.Name.StartsWith("KeyValuePair<", StringComparison.Ordinal) ? Shape.Named(Shape.Any) : shape; // a dictionary in 0.1.0
    }

    private Shape ReadEnum()
    {
        var shape = new Shape(ShapeKind.Enum);
        ReadList(")", () =>
        {
            var name = ReadName();
            Expect("=");
            var number = decimal.Parse(ReadName(), NumberStyles.Number, CultureInfo.InvariantCulture);
            shape.Constants.Add(new ShapeConstant(name, number, Take("as ") ? ReadName() : null));
        });
        return shape;
    }

    private Shape ReadReference() =>
        _objects.ElementAtOrDefault(int.Parse(ReadName(), NumberStyles.None, CultureInfo.InvariantCulture)) ?? throw new FormatException();

    private void ReadList(string end, Action readItem)
    {
        if (Take(end))
            return;
        do
            readItem();
        while (Take(","));
        Expect(end);
    }

    private string ReadTypeName()
    {
        var name = new StringBuilder();
        for (var open = 0; _at < text.Length && (open > 0 || text[_at] == '<' || ShapeText.IsPlain(text[_at])); _at++)
        {
            open += text[_at] == '<' ? 1 : text[_at] == '>' ? -1 : 0;
            name.Append(text[_at]);
        }
        return name.Length > 0 ? name.ToString() : throw new FormatException();
    }

    private string ReadName()
    {
        var (name, isQuoted) = (new StringBuilder(), Take("\""));
        while (_at < text.Length && (ShapeText.IsPlain(text[_at]) || (isQuoted && text[_at] == '%')))
            name.Append(text[_at++] == '%' ? ReadEscaped() : text[_at - 1]);
        if (isQuoted)
            Expect("\"");
        return isQuoted || name.Length > 0 ? name.ToString() : throw new FormatException();
    }

    private char ReadEscaped()
    {
        var digits = new StringBuilder();
        while (digits.Length < 4)
            digits.Append(_at < text.Length ? text[_at++] : throw new FormatException());
        return (char)int.Parse(digits.ToString(), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture);
    }

    private void Expect(string token)
    {
        if (!Take(token))
            throw new FormatException();
    }

    private bool Take(string token)
    {
        while (_at < text.Length && text[_at] == ' ')
            _at++;
        if (string.CompareOrdinal(text, _at, token, 0, token.Length) != 0)
            return false;
        _at += token.Length;
        return true;
    }
}
