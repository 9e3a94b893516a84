import Base
import Gateway

/// The web client and the JavaScript client library, as every node serves them.
enum ChatPage {
    private typealias Files = PackageResources

    static let files: [StaticPage] = [
        text("/", type: "html", Bytes(Files.index_html)),
        text("/style.css", type: "css", styles.join(Files.style_css)),
        text("/app.js", type: "javascript", screens.join(Files.app_js)),
        text("/client.js", type: "javascript", library.join(Files.client_js)),
        text("/worker.js", type: "javascript", Bytes(Files.worker_js)),
        StaticPage(path: "/icon.svg", contentType: "image/svg+xml", body: Bytes(Files.icon_svg)),
        StaticPage(
            path: "/manifest.json", contentType: "application/manifest+json",
            body: Bytes(Files.manifest_json)),
    ]

    private static let library = PageJoiner(parts: [
        "account.js": Files.account_js, "answers.js": Files.answers_js, "chats.js": Files.chats_js,
        "connection.js": Files.connection_js, "contacts.js": Files.contacts_js,
        "drafts.js": Files.drafts_js, "errors.js": Files.errors_js, "events.js": Files.events_js,
        "history.js": Files.history_js, "http.js": Files.http_js,
        "identifiers.js": Files.identifiers_js, "marks.js": Files.marks_js,
        "outbox.js": Files.outbox_js, "people.js": Files.people_js,
        "presence.js": Files.presence_js, "receipts.js": Files.receipts_js,
        "requests.js": Files.requests_js, "rows.js": Files.rows_js, "session.js": Files.session_js,
        "store.js": Files.store_js, "tabs.js": Files.tabs_js, "timeline.js": Files.timeline_js,
        "timing.js": Files.timing_js, "transports.js": Files.transports_js,
        "typing.js": Files.typing_js,
    ])

    private static let screens = PageJoiner(parts: [
        "avatars.js": Files.avatars_js, "bubble.js": Files.bubble_js, "chat.js": Files.chat_js,
        "composer.js": Files.composer_js, "creation.js": Files.creation_js,
        "details.js": Files.details_js, "devices.js": Files.devices_js,
        "dialogs.js": Files.dialogs_js, "elements.js": Files.elements_js,
        "emoji.js": Files.emoji_js, "entries.js": Files.entries_js, "forms.js": Files.forms_js,
        "friends.js": Files.friends_js, "icons.js": Files.icons_js, "keys.js": Files.keys_js,
        "list.js": Files.list_js, "log.js": Files.log_js, "login.js": Files.login_js,
        "members.js": Files.members_js, "mentions.js": Files.mentions_js,
        "messenger.js": Files.messenger_js, "names.js": Files.names_js,
        "notifications.js": Files.notifications_js, "picker.js": Files.picker_js,
        "preferences.js": Files.preferences_js, "preview.js": Files.preview_js,
        "reading.js": Files.reading_js, "refusals.js": Files.refusals_js,
        "routes.js": Files.routes_js, "scroller.js": Files.scroller_js,
        "search.js": Files.search_js, "settings.js": Files.settings_js,
        "sidebar.js": Files.sidebar_js, "status.js": Files.status_js, "times.js": Files.times_js,
        "words.js": Files.words_js,
    ])

    private static let styles = PageJoiner(parts: [
        "base.css": Files.base_css, "composer.css": Files.composer_css,
        "controls.css": Files.controls_css, "layout.css": Files.layout_css,
        "messages.css": Files.messages_css, "sidebar.css": Files.sidebar_css,
    ])

    static func text(_ path: String, type: String, _ body: Bytes) -> StaticPage {
        StaticPage(path: path, contentType: "text/\(type); charset=utf-8", body: body)
    }
}
