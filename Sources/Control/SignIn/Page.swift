internal import API
internal import HTTPService
internal import MemberAPI
internal import Operations
internal import Sealing
internal import Vocabulary

/// Writes the script-free pages for one request, in English or Chinese as its browser prefers.
struct Page {
    private static let style: HTML = """
        :root { color-scheme: light dark; font: 16px/1.5 Inter, system-ui, sans-serif;
          --ink: light-dark(#1b2024, #e7ebee); --line: light-dark(#858e96, #737e88);
          --accent: light-dark(#0b5fc4, #7db7ff); --card: light-dark(#fff, #1a1f24) }
        body { margin: 0; background: light-dark(#f5f6f7, #111518); color: var(--ink) }
        main { max-width: 21rem; margin: 12vh auto; padding: 2rem; border-radius: 12px;
          background: var(--card); overflow-wrap: anywhere }
        b, a { color: var(--accent) }
        h1 { margin: .25rem 0 1.25rem; font-size: 1.5rem; line-height: 1.25 }
        label, details { display: block; margin: 1rem 0 }
        input, button, .button { display: block; box-sizing: border-box; width: 100%;
          margin-top: .25rem; padding: .55rem .7rem; border: 1px solid var(--line);
          border-radius: 6px; background: none; color: inherit; font: inherit }
        button, .button { text-align: center; text-decoration: none; cursor: pointer }
        button { background: var(--ink); color: var(--card); font-weight: 600 }
        [role=alert] { color: light-dark(#b3261e, #ff9a90) }
        """
    private static let policy = """
        default-src 'none'; img-src data:; base-uri 'none'; form-action 'self'; \
        style-src 'sha256-\(Base64.text(Hashing.sha256(Array(style.text.utf8))))'; \
        frame-ancestors 'none'
        """

    let request: HTTPRequest
    /// The error in the submitted request, if any.
    var problem: Problem?

    private var isChinese: Bool { request.header("accept-language")?.hasPrefix("zh") == true }

    func localized(_ english: String, _ chinese: String) -> String {
        isChinese ? chinese : english
    }

    /// The sign-in page, whose forms have no action so that the requested view stays in the URL.
    ///
    /// With `code`, a person signs in to approve that login, for which a token would not do.
    func signIn(hasProvider: Bool, approving code: String? = nil) -> HTTPResponse {
        let title = localized("Sign in", "登录")
        let query = code.map { "?login=" + PercentCoding.encode($0) } ?? ""
        let provider: HTML = """
            <a class="button" href="\(request.prefix)/sso\(query)">
            \(localized("Use single sign-on", "使用单点登录"))</a>
            """
        let others: HTML = """
            <details><summary>\(localized("No password?", "没有密码？"))</summary>
            <p>\(localized("These commands print a link:", "以下命令会输出登录链接："))<br>
            <code>rota console</code><br><code>rota-master user link NAME</code></p>
            <form method="post">
            <label>\(localized("Or a token", "或使用令牌")) <input name="token" type="password" required
              autocomplete="off"></label>
            <button>\(title)</button></form></details>
            """
        return page(
            code == nil ? title : localized("Sign in for the command line", "为命令行登录"),
            """
            \(hasProvider ? provider : HTML(""))
            <form method="post">
            <label>\(localized("Name", "用户名")) <input name="name" autocomplete="username" required
              autocapitalize="none" autofocus value="\(request.form["name"] ?? "")"></label>
            <label>\(localized("Password", "密码")) <input name="password" type="password" required
              autocomplete="current-password"></label>
            <button>\(title)</button></form>
            \(code == nil ? others : HTML(""))
            """
        )
    }

    /// The landing page of a sign-in link.
    ///
    /// Only submitting the form consumes the link, so a mail scanner that opens it does no harm.
    func welcome(_ name: String, code: String, needsPassword: Bool) -> HTTPResponse {
        let password: HTML = """
            <label>\(localized("Name", "用户名"))
            <input autocomplete="username" readonly value="\(name)"></label>
            <label>\(localized("Choose a password, 10 characters or more", "设置密码（至少 10 个字符）"))
            <input name="password" type="password" autocomplete="new-password" minlength="10"
              required autofocus></label>
            """
        return page(
            localized("Welcome, \(name)", "欢迎，\(name)"),
            """
            <form method="post"><input type="hidden" name="code" value="\(code)">
            \(needsPassword ? password : HTML(""))
            <button>\(localized("Sign in", "登录"))</button></form>
            """
        )
    }

    /// The page shown after a single sign-on, which forwards the browser to `path`.
    ///
    /// An HTTP redirect would not do: browsers withhold `SameSite=Strict` cookies, such as the new
    /// session's, throughout a redirect chain that began on another site.
    func redirectPage(to path: String) -> HTTPResponse {
        let link: HTML = "<a href=\"\(request.prefix)\(path)\">\(localized("Continue", "继续"))</a>"
        var page = page(localized("Signed in", "已登录"), link)
        page.headers.append(("Refresh", "0; url=\(request.prefix)\(path)"))
        return page
    }

    func failure() -> HTTPResponse {
        let link: HTML = "<a href=\"\(request.prefix)/sign-in\">\(localized("Sign in", "登录"))</a>"
        return page(localized("That did not work", "操作未成功"), link)
    }

    private var alert: HTML {
        guard let problem else { return "" }
        let hint = problem.kind == .rateLimited ? "Try \(problem.hint)." : problem.hint
        let chinese =
            switch problem.kind {
            case .notSignedIn where problem == Problems.people.loginEnded():
                "代码有误、已过期或已被使用。请重新运行 rota login。"
            case .notSignedIn: "用户名、密码或链接无效。请向管理员索取新的登录链接。"
            case .rateLimited: "尝试次数过多，请在 \(problem.extra["retry_after"]?.integer ?? 1) 秒后重试。"
            default: problem.detail
            }
        return "<p role=\"alert\">\(localized("\(problem.detail) \(hint)", chinese))</p>"
    }

    func page(_ title: String, _ content: HTML) -> HTTPResponse {
        let html: HTML = """
            <!doctype html><html lang="\(localized("en", "zh-CN"))"><meta charset="utf-8">
            <meta name="viewport" content="width=device-width, initial-scale=1">
            <title>\(title) · Rota</title><link rel="icon" href="data:,">
            <style>\(Self.style)</style>
            <main><b>Rota</b><h1>\(title)</h1>\(alert)\(content)</main></html>
            """
        // The problem's headers are kept, except for the first, which is its Content-Type.
        return HTTPResponse(
            status: problem?.kind.status ?? 200,
            headers: [
                ("Content-Type", "text/html; charset=utf-8"),
                ("Content-Security-Policy", Self.policy), ("Referrer-Policy", "same-origin"),
            ] + (problem?.response.headers.dropFirst() ?? []),
            body: .bytes(Array(html.text.utf8))
        )
    }
}
